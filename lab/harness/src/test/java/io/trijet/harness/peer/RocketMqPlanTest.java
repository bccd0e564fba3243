// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trijet.harness.cluster.ClusterMode;
import io.trijet.harness.cluster.ClusterPlan.Flush;
import io.trijet.harness.cluster.PortBlock;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class RocketMqPlanTest {
    private static RocketMqPlan plan(ClusterMode mode, Flush flush) {
        return new RocketMqPlan(mode, flush, Path.of("/place"), 20_000, false);
    }

    private static String config(RocketMqPlan plan, int broker) {
        return plan.brokerConfig(plan.brokers().get(broker));
    }

    @ParameterizedTest
    @EnumSource
    void it_has_as_many_brokers_as_our_mode_has_nodes_and_no_port_twice(ClusterMode mode) {
        var plan = plan(mode, Flush.SYNC);
        assertThat(plan.brokers()).hasSize(mode.defaultNodes());
        var ports = new ArrayList<>(List.of(20_000));
        // A broker listens for some requests two below its own port.
        for (var broker : plan.brokers())
            ports.addAll(List.of(
                    plan.port(broker) - 2, plan.port(broker), plan.replicationPort(broker), plan.raftPort(broker)));
        assertThat(ports)
                .doesNotHaveDuplicates()
                .allSatisfy(port -> assertThat(port).isBetween(20_000, 20_000 + PortBlock.SIZE - 2));
    }

    @ParameterizedTest
    @EnumSource
    void everything_listens_on_loopback_and_writes_below_its_directory(ClusterMode mode) {
        var plan = plan(mode, Flush.SYNC);
        assertThat(plan.nameServerConfig()).isEqualTo("listenPort=20000\nbindAddress=127.0.0.1\n");
        for (var broker : plan.brokers())
            assertThat(plan.brokerConfig(broker))
                    .contains(
                            "bindAddress=127.0.0.1\n",
                            "namesrvAddr=127.0.0.1:20000\n",
                            "brokerName=rocketmq-a\n",
                            "storePathRootDir=/place/" + broker.name() + "/store\n",
                            "storePathCommitLog=/place/" + broker.name() + "/store/commitlog\n");
    }

    @Test
    void both_sides_flush_alike() {
        assertThat(config(plan(ClusterMode.SINGLE, Flush.SYNC), 0))
                .contains("brokerRole=ASYNC_MASTER\n", "flushDiskType=SYNC_FLUSH\n")
                .doesNotContain("inSyncReplicas");
        assertThat(config(plan(ClusterMode.SINGLE, Flush.ASYNC), 0)).contains("flushDiskType=ASYNC_FLUSH\n");
        assertThat(config(plan(ClusterMode.ASYNC, Flush.SYNC), 2))
                .contains("brokerId=2\n", "brokerRole=SLAVE\n", "flushDiskType=SYNC_FLUSH\n");
    }

    @Test
    void sync_really_waits_for_a_slave() {
        var plan = plan(ClusterMode.SYNC, Flush.ASYNC);
        assertThat(config(plan, 0)).contains("brokerId=0\n", "brokerRole=SYNC_MASTER\n", "inSyncReplicas=2\n");
        assertThat(config(plan, 1)).contains("brokerId=1\n", "brokerRole=SLAVE\n");
        assertThat(plan.describe()).contains("inSyncReplicas=2", "ASYNC_FLUSH");
    }

    @Test
    void clients_of_version_5_find_a_proxy_with_the_broker_inside_it() {
        var plan = new RocketMqPlan(ClusterMode.SINGLE, Flush.ASYNC, Path.of("/place"), 20_000, true);
        assertThat(plan.endpoints()).isEqualTo("127.0.0.1:20004");
        assertThat(plan.files().get(Path.of("/place/proxy.conf")))
                .contains("\"grpcServerPort\": 20004", "\"localServeAddr\": \"127.0.0.1\"");
        assertThat(plan.brokerProgram(plan.brokers().getFirst(), Path.of("jars"))
                        .arguments())
                .containsExactly(
                        "-pm", "local", "-n", "127.0.0.1:20000", "-pc", "/place/proxy.conf", "-bc", "/place/n0.conf");
        assertThat(plan(ClusterMode.SINGLE, Flush.ASYNC).endpoints()).isEmpty();
        assertThatThrownBy(() -> new RocketMqPlan(ClusterMode.SYNC, Flush.ASYNC, Path.of("/place"), 20_000, true))
                .hasMessageContaining("corresponds to mode single");
    }

    @Test
    void raft_is_dledger_and_says_that_it_flushes_later_whatever_was_asked() {
        var plan = plan(ClusterMode.RAFT, Flush.SYNC);
        assertThat(config(plan, 1))
                .contains(
                        "enableDLegerCommitLog=true\n",
                        "dLegerSelfId=n1\n",
                        "dLegerPeers=n0-127.0.0.1:20014;n1-127.0.0.1:20022;n2-127.0.0.1:20030\n")
                .doesNotContain("brokerRole", "flushDiskType");
        assertThat(plan.describe()).contains("after the response (DLedger has no synchronous flush)");
        assertThat(plan(ClusterMode.RAFT, Flush.ASYNC).describe()).doesNotContain("no synchronous flush");
        assertThat(RocketMqPlan.word(ClusterMode.RAFT)).isEqualTo("dledger");
    }
}
