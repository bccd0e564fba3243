// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trijet.environment.Address;
import io.trijet.protocol.Permission;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.Response;
import io.trijet.tools.exit.Failure;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

final class ClusterEditorTest {
    @Test
    void without_the_cluster_info_users_can_be_changed_but_topics_cannot() throws Exception {
        var codes = new CopyOnWriteArrayList<Integer>();
        try (var node = new AnsweringBroker(request -> {
            codes.add(request.code());
            return Response.ok();
        })) {
            node.withholdClusterInfo();
            var nodes = List.of(Address.parse(node.address()));
            new UserAdmin(nodes).delete("ann");
            assertThatThrownBy(() -> new ClusterAdmin(nodes).createTopic("t", 1, Permission.READ_WRITE))
                    .isInstanceOf(Failure.class);
        }
        assertThat(codes).containsExactly(RequestCode.AUTH_DELETE_USER);
    }
}
