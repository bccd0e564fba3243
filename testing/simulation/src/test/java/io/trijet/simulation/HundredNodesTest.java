// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.protocol.Fields;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.Response;
import io.trijet.protocol.body.TopicRoute;
import io.trijet.protocol.json.Json;
import io.trijet.replication.ReplicationMetric;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// One node grows to 100 whole nodes without load, which watch each other and tell routes.
@Tag("long")
final class HundredNodesTest {
    private static final int NODES = 100;

    private final Scene scene = Scene.growing(NODES);
    private final SimulatedCluster cluster = scene.cluster();
    private final SimulatedClient client = scene.caller("asking");

    @Test
    void a_hundred_nodes_suspect_no_member_and_agree_on_the_route_a_second_after_a_leader_died() {
        scene.sendAcknowledged(3);
        var operator = new SimulatedVoterChanges(cluster, new RecoveryWatcher(cluster));
        operator.growToAllNodes();
        // Asked after each event it would take longer than the nodes.
        for (int i = 0; i < 300 && !operator.isDone(); i++) scene.pass(100);
        assertThat(operator.isDone()).as(() -> MemberStates.of(cluster)).isTrue();
        scene.pass(1_000);
        long suspected = suspected();
        long events = scene.world().events();
        scene.pass(1_000);
        assertThat(suspected()).isEqualTo(suspected);
        // From each other node ten heartbeats, five link reports, a report for each shard, its disk and its clock:
        // two events each.
        assertThat((scene.world().events() - events) / NODES).isLessThan(45 * NODES);

        var before = route();
        assertThat(before.brokers())
                .extracting(broker -> broker.addresses().size())
                .containsExactly(NODES, 3, 3);
        var dead = scene.leader();
        dead.machine().kill();
        scene.pass(1_000);
        var after = route();
        assertThat(after.brokers())
                .allSatisfy(broker -> assertThat(broker.addresses()).containsKey(0L));
        assertThat(after.brokers().getFirst().addresses())
                .hasSize(NODES - 1)
                .doesNotContainValue(dead.config().own().broker().toString());
        scene.sendAcknowledged(3);
    }

    private long suspected() {
        return cluster.counts().getOrDefault(ReplicationMetric.SUSPECTED.name(), 0L);
    }

    /// That of every node that runs.
    private TopicRoute route() {
        var fields = Fields.of("topic", Scene.TOPIC, "acceptStandardJsonOnly", "true");
        var ask = new SimulatedClient.RequestSpec(
                RequestCode.GET_ROUTEINFO_BY_TOPIC, fields, Response.NO_BODY, RunPlan.SECOND);
        var serving =
                cluster.members().stream().filter(SimulatedMember::isServing).toList();
        List<TopicRoute> routes = new ArrayList<>();
        for (var member : serving)
            client.request(member, ask, reply -> {
                if (reply instanceof SimulatedClient.Reply.Answered(var frame))
                    routes.add(TopicRoute.fromJson(Json.read(frame.body())));
            });
        scene.until("each has told its route", () -> routes.size() == serving.size());
        assertThat(routes).containsOnly(routes.getFirst());
        return routes.getFirst();
    }
}
