// SPDX-License-Identifier: Apache-2.0
package io.trijet.api.answer;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;

class NodeStatusTest {
    /// As version 0.1.0 wrote it.
    private static final String ANSWER =
            "{\"node\":\"n0\",\"cluster\":\"trijet\",\"clusterId\":\"c1\",\"mode\":\"raft\",\"flush\":\"sync\",\"pid\":7,"
                    + "\"version\":\"0.1.0\",\"startedAt\":\"2026-12-21T19:12:52Z\",\"role\":\"leader\",\"serving\":true,\"doors\":\"open\","
                    + "\"shutBecause\":null,\"addresses\":{\"http\":\"127.0.0.1:8071\"},\"members\":{\"n1\":\"10.0.0.2\"},\"refusedSends\":{\"other\":3}}";

    @Test
    void a_node_status_is_written_back_unchanged() {
        var mapper = JsonMapper.builder().build();
        var status = NodeStatus.of(mapper.readTree(ANSWER)).orElseThrow();
        assertThat(status.acceptsClients()).isTrue();
        assertThat(status.members()).containsEntry("n1", "10.0.0.2");
        assertThat(mapper.writeValueAsString(status)).isEqualTo(ANSWER);
    }

    @Test
    void missing_fields_are_empty_and_json_without_a_node_is_no_status() {
        var mapper = JsonMapper.builder().build();
        var status =
                NodeStatus.of(mapper.readTree("{\"node\":\"n0\",\"more\":1}")).orElseThrow();
        assertThat(status.members()).isEmpty();
        assertThat(status.shutBecause()).isEqualTo(Optional.empty());
        assertThat(status.acceptsClients()).isFalse();
        assertThat(NodeStatus.of(mapper.readTree("{\"nodes\":[]}"))).isEmpty();
        assertThat(NodeStatus.of(mapper.readTree("[]"))).isEmpty();
    }
}
