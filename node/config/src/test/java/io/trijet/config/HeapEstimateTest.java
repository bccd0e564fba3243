// SPDX-License-Identifier: Apache-2.0
package io.trijet.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.cluster.config.NodeConfig;
import java.util.Map;
import org.junit.jupiter.api.Test;

class HeapEstimateTest {
    private static final long LAUNCHER_BYTES = 256L << 20;

    private static NodeConfig node(String key, String value) throws ConfigException {
        var flags = Map.of("mode", "raft", "members", "n0@127.0.0.1:1,n1@127.0.0.1:2,n2@127.0.0.1:3", key, value);
        return ServerConfig.of(Configuration.of("", Map.of(), Map.of(), flags), "c1")
                .node();
    }

    /// Serial collection keeps a little of the heap for itself.
    @Test
    void the_default_limits_fit_into_the_launchers_default_heap() throws Exception {
        assertThat(HeapEstimate.shortage(node("node", "n0"), LAUNCHER_BYTES - (12 << 20)))
                .isEmpty();
    }

    @Test
    void a_node_that_cannot_hold_what_its_limits_allow_says_what_to_set() throws Exception {
        var config = node("max-consumer-offsets", "2000000");
        long needed = HeapEstimate.mebibytes(config);

        assertThat(HeapEstimate.shortage(config, LAUNCHER_BYTES))
                .hasValueSatisfying(why -> assertThat(why).contains("has 256: set TRIJET_NODE_HEAP=" + needed + "m"));
        assertThat(HeapEstimate.shortage(config, (needed << 20) / 30 * 29)).isEmpty();
        assertThat(HeapEstimate.shortage(config, (needed << 20) / 30 * 28)).isPresent();
    }
}
