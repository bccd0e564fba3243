// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.environment.NodeId;
import io.trijet.simulation.checker.QueueId;
import java.util.List;
import java.util.Optional;

/// A producer leaves more transactions undecided than a leader checks in one interval, and stays away. Another
/// producer's later transaction must still be checked, and all must be decided once the first has returned.
final class BacklogDrill implements Drill {
    private static final String TOPIC = "imports";
    private static final int BURST_COUNT = 250;

    private final ScenarioCluster stage;
    private final BlockingClient client;
    private final QueueId queue;
    private final PolledRoutes routes;
    private final OtherProducer absentee;
    private final OtherProducer producer;
    private int endedCount;
    private List<String> committed = List.of();

    BacklogDrill(ScenarioCluster stage) {
        this.stage = stage;
        client = new BlockingClient(stage, "importer");
        queue = stage.createQueue(TOPIC, ClientRequests.KEPT);
        routes = new PolledRoutes(stage.cluster, new NodeId("importers"), TOPIC, RunPlan.SECOND);
        absentee = new OtherProducer(stage.cluster, "absent", List.of());
        producer = new OtherProducer(stage.cluster, "present", List.of());
    }

    @Override
    public void run() {
        routes.start();
        absentee.restart(routes);
        producer.restart(routes);
        stage.pass(1_000);
        for (int count = stage.chance.nextInt(8, 20); count > 0; count--) sendBurst();
        absentee.exit();
        Optional<String> probe = stage.result(then -> producer.transact(queue, true, 0, then));
        stage.require("a half message behind a backlog is accepted", probe.isPresent(), "a failure");
        committed = List.of(probe.orElseThrow());
        stage.await(
                "an absent producer's transactions starve no other checks",
                () -> producer.wasChecked(probe.orElseThrow()));
        absentee.restart(routes);
        stage.await("a returning producer decides its transactions", new Convergence(stage.cluster)::nothingIsPending);
        absentee.exit();
        producer.exit();
        routes.stop();
        recheck();
    }

    private void sendBurst() {
        endedCount = 0;
        for (int count = 0; count < BURST_COUNT; count++) absentee.transact(queue, false, 0, _ -> endedCount++);
        stage.await("half messages are stored", () -> endedCount == BURST_COUNT);
    }

    @Override
    public void recheck() {
        stage.expect("only the committed message is delivered", BlockingClient.ids(client.read(queue)), committed);
    }
}
