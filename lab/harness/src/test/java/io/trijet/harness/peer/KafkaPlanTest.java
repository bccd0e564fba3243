// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.harness.cluster.ClusterPlan.Flush;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

final class KafkaPlanTest {
    private final KafkaPlan plan = new KafkaPlan(Path.of("/place"), 20_000, 8, Flush.ASYNC);

    @Test
    void three_nodes_copy_each_message_and_two_must_have_it() {
        assertThat(plan.nodes()).hasSize(3);
        for (int node : plan.nodes())
            assertThat(plan.config(node).lines())
                    .contains(
                            "process.roles=broker,controller",
                            "node.id=" + node,
                            "num.partitions=8",
                            "default.replication.factor=3",
                            "min.insync.replicas=2",
                            "log.dirs=/place/n" + node + "/log",
                            "controller.quorum.voters=0@127.0.0.1:20001,1@127.0.0.1:20003,2@127.0.0.1:20005");
    }

    @Test
    void each_node_listens_on_ports_of_its_own_on_loopback() {
        assertThat(plan.addresses()).isEqualTo("127.0.0.1:20000,127.0.0.1:20002,127.0.0.1:20004");
        var listeners = plan.nodes().stream()
                .flatMap(node -> plan.config(node).lines())
                .filter(line -> line.startsWith("listeners="))
                .flatMap(line ->
                        Arrays.stream(line.substring("listeners=".length()).split(",")))
                .toList();
        assertThat(listeners)
                .hasSize(6)
                .doesNotHaveDuplicates()
                .allMatch(listener -> listener.contains("//127.0.0.1:"));
    }

    @Test
    void the_report_says_that_nothing_is_fsynced() {
        assertThat(plan.describe()).contains("Apache Kafka 4.0.0", "acks=all", "does not fsync");
        assertThat(plan.config(0)).doesNotContain("flush");
    }

    @Test
    void with_synchronous_flush_every_node_fsyncs_every_append() {
        var flushing = new KafkaPlan(Path.of("/place"), 20_000, 8, Flush.SYNC);
        for (int node : flushing.nodes())
            assertThat(flushing.config(node)).isEqualTo(plan.config(node) + "log.flush.interval.messages=1\n");
        assertThat(flushing.describe()).contains("has fsynced").doesNotContain("does not fsync");
    }
}
