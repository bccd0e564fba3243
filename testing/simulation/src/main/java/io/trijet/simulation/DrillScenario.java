// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.simulation.checker.QueueId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

/// The scenario of `Fault.DRILLS`: clients and operators make the requests that the usual load lacks. Faults happen
/// only between requests, so every response is known exactly. Then the log moves on, nodes crash or lose their disks,
/// and the results must still be there.
final class DrillScenario {
    private final ScenarioCluster stage;
    private final SimulatedCluster cluster;

    DrillScenario(ScenarioCluster stage) {
        this.stage = stage;
        cluster = stage.cluster;
    }

    void run() throws IOException {
        stage.form();
        var drills = new ArrayList<>(List.of(
                new SearchDrill(stage),
                new DeletionDrill(stage),
                new QuotaDrill(stage),
                new StatisticsDrill(stage),
                new MembershipDrill(stage),
                new SessionDrill(stage),
                new DecisionDrill(stage),
                new BacklogDrill(stage),
                new LimitDrill(stage)));
        if (cluster.plan().keeping().isShort())
            drills.addAll(List.of(new RecreationDrill(stage), new ExpiryDrill(stage)));
        if (cluster.members().size() > 2) drills.add(new CorruptionDrill(stage));
        if (stage.has(Fault.USERS)) drills.add(new AccessDrill(stage));
        Collections.shuffle(drills, stage.chance);
        drills.forEach(Drill::run);
        stage.create("filler", "");
        for (int round = 0; round < 2; round++) {
            if (round > 0 || stage.chance.nextBoolean()) advanceLogs();
            crash(stage.leader(stage.any(cluster.shards())));
            drills.forEach(Drill::recheck);
        }
        if (!cluster.plan().keeping().isShort()) {
            new RetentionPreview(stage).run(new QueueId(SimulatedCluster.SHARD, "filler", 0));
            drills.forEach(Drill::recheck);
        }
        stage.finish();
        cluster.situations().met(Situation.DRILLS_PASSED);
    }

    /// Appends filler messages and waits, so that a checkpoint contains the state and short retention deletes the
    /// drills' part of the logs.
    private void advanceLogs() {
        var client = new BlockingClient(stage, "filler");
        for (var shard : cluster.shards()) client.fill(new QueueId(shard, "filler", 0), 4);
        stage.pass(6_000);
    }

    private void crash(SimulatedMember leader) {
        var kinds = Stream.of(Fault.KILL, Fault.POWER_CUT, Fault.BLACKOUT, Fault.WIPE)
                .filter(stage::has)
                .toList();
        if (kinds.isEmpty()) return;
        var kind = stage.any(kinds);
        if (kind == Fault.BLACKOUT)
            cluster.members().forEach(member -> member.machine().cutPower());
        else if (kind == Fault.KILL) leader.machine().kill();
        else leader.machine().cutPower();
        if (kind == Fault.WIPE) leader.wipe();
        stage.pass(stage.chance.nextInt(3_000));
        cluster.start();
        stage.awaitHealthy();
    }
}
