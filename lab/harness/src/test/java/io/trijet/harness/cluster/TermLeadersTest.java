// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.api.answer.ReplicationReport;
import io.trijet.api.answer.ReplicationReport.ShardReport;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;

final class TermLeadersTest {
    private final TermLeaders leaders = new TermLeaders();

    private static ShardReport row(String brokerName, String role, long term, String changes) {
        return ReplicationReport.of(JsonMapper.shared()
                        .readTree("{\"groups\":[{\"group\":\"" + brokerName + "\",\"role\":\"" + role + "\",\"term\":"
                                + term + ",\"changes\":[" + changes + "]}]}"))
                .shards()
                .getFirst();
    }

    private static String change(String kind, long term) {
        return "{\"change\":\"" + kind + "\",\"term\":" + term + "}";
    }

    @Test
    void a_node_may_lead_again_and_another_in_another_term_or_shard() {
        leaders.note("n0", row("broker-a", "leader", 3, change("leads", 1) + "," + change("leads", 3)));
        leaders.note("n0", row("broker-a", "leader", 3, change("leads", 3)));
        leaders.note("n1", row("broker-a", "follower", 3, change("leads", 2) + "," + change("follows", 3)));
        leaders.note("n1", row("broker-b", "leader", 3, ""));
        assertThat(leaders.contested()).isEmpty();
    }

    @Test
    void two_leaders_of_one_term_are_found_from_current_roles_or_past_changes() {
        leaders.note("n0", row("broker-a", "leader", 4, ""));
        leaders.note("n1", row("broker-a", "follower", 5, change("leads", 4)));
        assertThat(leaders.contested()).containsExactly("broker-a in term 4: n0, n1");
    }
}
