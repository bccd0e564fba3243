// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.api.answer.AccessPages.ThrottledRow;
import io.trijet.protocol.body.NodeActivity;
import io.trijet.shard.state.SettingsTable;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class AccessListsTest {
    private static MemberSurvey.Reply<NodeActivity> throttling(String node, String... groups) {
        var throttled = new NodeActivity.Throttled("user:ann", "out", "50/s", List.of(groups));
        return new MemberSurvey.Reply<>(
                node, "broker-a", false, Optional.of(new NodeActivity(0, List.of(), List.of(throttled))));
    }

    @Test
    void a_user_that_several_nodes_throttle_is_listed_once_and_a_silent_node_is_named() {
        var silent = new MemberSurvey.Reply<NodeActivity>("n2", "broker-a", false, Optional.empty());

        var list = AccessLists.quotas(
                SettingsTable.EMPTY, List.of(throttling("n0", "h"), throttling("n1", "g", "h"), silent));

        assertThat(list.throttled()).containsExactly(new ThrottledRow("user:ann", "out", "50/s", List.of("g", "h")));
        assertThat(list.missing()).containsExactly("n2");
    }
}
