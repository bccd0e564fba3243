// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trijet.runtime.BlockedLoopDetector;
import io.trijet.runtime.EventLoops;
import io.trijet.runtime.FreePort;
import io.trijet.runtime.SystemClock;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The routes that operators and load balancers use when nodes, zones or clocks fail.
@Tag("long")
final class OutageRoutesTest {
    @TempDir
    private Path directory;

    private final ApiCluster cluster = new ApiCluster();

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void a_survivor_recovers_the_named_broker_names_once_data_loss_is_accepted() throws Exception {
        var node = cluster.start(directory, 3);
        node.connect().createTopic("");
        node.get("/v1/recovery").has("/brokerNames/0/verdict", "'needless'");
        cluster.node(1).kill();
        cluster.node(2).kill();
        cluster.passSeconds(10);

        var plan = node.get("/v1/recovery");
        plan.has("/brokerNames/1/verdict", "'possible'");
        plan.has("/brokerNames/1/founder", "'n0'");
        plan.has("/brokerNames/1/mayLose", "true");
        plan.has("/brokerNames/1/mayLoseIfRelaxed", "false");
        assertThat(plan.at("/brokerNames/1").findValuesAsString("answers")).containsExactly("true", "false", "false");
        node.post("/v1/recovery", "{'brokerNames':['a','z'],'acceptDataLoss':true}")
                .is(400);
        node.post("/v1/recovery", "{'brokerNames':['a'],'acceptDataLoss':'yes'}")
                .is(400);
        node.post("/v1/recovery", "{'brokerNames':['a']}").has("/brokerNames/0/verdict", "'possible'");

        for (var shard : List.of("a", "b")) {
            assertThat(node.leads(shard)).isFalse();
            node.post("/v1/recovery", "{'brokerNames':['" + shard + "'],'acceptDataLoss':true}")
                    .has("/brokerNames/0/verdict", "'done'");
            cluster.passSeconds(5);
        }
        node.get("/v1/recovery").has("/brokerNames/1/isRecovering", "true");
        assertThat(node.connect().send("b", "survived")).isNotEmpty();
    }

    @Test
    void the_larger_zone_acknowledges_alone_only_while_it_is_relaxed() throws Exception {
        var node = cluster.start(directory, 3, "ack-zones=2", "zone=large", "n2:zone=small");
        node.connect().createTopic("");
        cluster.node(2).kill();

        for (int i = 0; i < 2; i++)
            cluster.node(i).post("/v1/zones/relax", "{}").has("/relaxed", "true");
        cluster.passSeconds(5);
        assertThat(node.connect().send("b", "alone")).isNotEmpty();

        for (int i = 0; i < 2; i++)
            cluster.node(i).post("/v1/zones/enforce", "{}").has("/relaxed", "false");
        cluster.passSeconds(5);
        assertThatThrownBy(() -> node.connect().send("b", "rejected")).hasMessageContaining("zone");
    }

    @Test
    void a_clock_that_the_other_nodes_contradict_is_not_confirmed() throws Exception {
        var node = cluster.start(directory, 3);
        node.machine.clock().jumpWall(Duration.ofDays(1).toMillis());
        cluster.passSeconds(5);

        cluster.eventually(() -> node.post("/v1/clock/confirm", "{}").is(409, "Clock not confirmed"));
    }

    @Test
    void a_hung_node_reports_timeouts_and_a_starting_one_that_it_is_not_ready() throws Exception {
        var node = cluster.start(directory, 1);
        node.connect().send("a", "m");

        node.machine.pause();
        node.post("/v1/clock/confirm", "{}").is(504, "did not respond");
        node.get("/v1/console/messages?topic=T").is(504, "too busy");

        node.kill();
        node.get("/v1/topics").is(503, "still recovering");
        node.get("/health/leader/a").is(503);
    }

    @Test
    void a_load_balancer_finds_the_leader_and_the_public_ports() throws Exception {
        var node = cluster.start(directory, 3, "public-host=127.0.0.9", "public-ports=7000,7100");

        for (var each : cluster.nodes(_ -> true))
            cluster.eventually(() -> each.get("/health/leader/b").is(each.leads("b") ? 200 : 503));
        assertThat(cluster.nodes(each -> each.leads("b"))).hasSize(1);
        cluster.eventually(() -> node.get("/health/leader/z").is(404, "[a, b]"));
        node.get("/v1/balancer")
                .has("/ports/2", "{'name':'broker-2','brokerName':'b','publicPort':7100,'target':'127.0.0.1:11011'}");
        assertThat(OwnHostNames.of(node.config)).contains("127.0.0.9");
    }

    @Test
    void the_health_port_keeps_a_pod_ready_while_a_broker_name_has_no_leader() throws Exception {
        var address = "127.0.0.1:" + FreePort.next();
        cluster.start(directory, 3, "mode=sync", "groups=a", "n1:health-listen=" + address)
                .kill();
        cluster.eventually(() -> cluster.node(1).get("/health/ready").is(503, "has no leader"));

        assertThat(status(address + "/health/ready")).isEqualTo(503);
        cluster.eventually(
                () -> assertThat(status(address + HealthVerdicts.POD_READINESS)).isEqualTo(200));
    }

    @Test
    void only_a_long_stall_fails_the_probe_of_a_pod() throws Exception {
        var clock = cluster.start(directory, 1).machine.clock();
        var never = Duration.ofDays(1);
        try (var loops = new EventLoops(1, new SystemClock(), 100, _ -> {})) {
            var detector = BlockedLoopDetector.start(
                    loops, clock, never, never, new BlockedLoopDetector.Reaction(() -> {}, () -> {}));
            // A closed detector sends no probe tasks, so the loop appears to stall.
            detector.close();
            var queries = new NodeQueries(Optional::empty, Optional::empty, Optional::empty, detector, List::of);

            cluster.passSeconds(1);
            assertThat(queries.podVerdict().reason()).doesNotContain("event loop");
            cluster.passSeconds(3);
            assertThat(queries.podVerdict().reason()).contains("event loop");
        }
    }

    private static int status(String target) throws IOException {
        return ((HttpURLConnection) URI.create("http://" + target).toURL().openConnection()).getResponseCode();
    }

    @Test
    void a_vip_channel_does_not_take_the_public_port_of_another_broker_name() throws Exception {
        var node = cluster.start(directory, 1, "public-host=127.0.0.9", "public-ports=7000,7001,7002");

        var ports = node.get("/v1/balancer").at("/ports");

        assertThat(ports.findValuesAsString("publicPort")).doesNotHaveDuplicates();
        assertThat(ports.findValuesAsString("name")).contains("broker-1", "broker-2-vip", "broker-3", "broker-4-vip");
    }

    @Test
    void the_console_tells_the_replicas_behind_a_load_balancer_apart() throws Exception {
        var node = cluster.start(directory, 3, "public-host=127.0.0.9");
        cluster.node(2).kill();
        cluster.passSeconds(5);
        node.connect().send("a", "m");

        cluster.eventually(() -> {
            var members = node.get("/v1/console/members");
            members.has("/groups/0/replicas/1/lagBytes", "0");
            members.has("/groups/0/replicas/1/inSync", "true");
            members.has("/members/2/answers", "false");
            assertThat(members.at("/groups/0/replicas/2/inSync").asBoolean(false))
                    .isFalse();
        });
    }
}
