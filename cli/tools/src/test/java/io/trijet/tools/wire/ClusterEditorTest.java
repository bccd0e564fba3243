// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trijet.environment.Address;
import io.trijet.protocol.HeapBytes;
import io.trijet.protocol.Permission;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.Response;
import io.trijet.protocol.body.TopicConfig;
import io.trijet.protocol.edit.BrokerSelection;
import io.trijet.protocol.edit.ConfigPatch;
import io.trijet.protocol.edit.Edit;
import io.trijet.tools.exit.Failure;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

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

    /// A released Trijet node answers for the broker name in the request, and a RocketMQ broker only for itself.
    @ParameterizedTest
    @CsvSource({"broker-b, 9", "broker-a, 4"})
    void the_fallback_reads_from_the_first_leader_if_it_answers_for_the_others(String answersAs, String queues)
            throws Exception {
        var written = new CopyOnWriteArrayList<String>();
        try (var first = new AnsweringBroker(request -> request.code() == RequestCode.GET_BROKER_CONFIG
                        ? Response.ok(HeapBytes.of("brokerName=" + answersAs + "\n"))
                        : Response.ok(TopicConfig.of("t", 9, Permission.READ).encode()));
                var second = new AnsweringBroker(request -> {
                    if (request.code() == RequestCode.UPDATE_AND_CREATE_TOPIC)
                        written.add(String.valueOf(request.fields().get("readQueueNums")));
                    return Response.ok(TopicConfig.of("t", 4, Permission.READ).encode());
                })) {
            first.lead(List.of("broker-a", "broker-b"));
            first.leaveTo("broker-b", second);
            var open = ConfigPatch.NONE.with("perm", Permission.READ_WRITE);
            new ClusterAdmin(List.of(Address.parse(first.address())))
                    .editor()
                    .apply(new Edit.PutTopic(TopicConfig.of("t", 1, 0), open, Edit.Mode.ALTER, BrokerSelection.ALL));
        }
        assertThat(written).containsExactly(queues);
    }
}
