// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.simulation.checker.QueueId;
import java.time.Duration;
import java.util.List;

/// The last step of a `DaysScenario`: the leader's wall clock jumps ahead by more than the retention, and stays there
/// for longer than a node doubts a jump. Messages that were sent meanwhile must survive, also a restart. A cluster
/// must keep dating messages correctly, even while one of the correct clocks is down.
final class LastingClockJump {
    /// The time for which the machines are suspended, so that the ten minutes of doubt cost few events.
    private static final Duration SUSPENDED = Duration.ofMinutes(9);

    private static final long AWAKE_MILLIS = 70_000;
    private static final long TOLERANCE_MILLIS = 2_000;

    private final ScenarioCluster stage;
    private final BlockingClient client;

    LastingClockJump(ScenarioCluster stage) {
        this.stage = stage;
        client = new BlockingClient(stage, "jump");
    }

    void check(QueueId queue) {
        var members = stage.cluster.members();
        var jumped = stage.leader(queue.broker());
        var others = members.stream().filter(member -> member != jumped).toList();
        if (!others.isEmpty() && stage.chance.nextInt(4) > 0)
            stage.any(others).machine().kill();
        stage.pass(stage.chance.nextLong(2_000, 6_000));
        var clocks = new LeaderClockWatcher(stage.cluster);
        clocks.start();
        jumped.machine()
                .clock()
                .setWall(Duration.ofDays(stage.chance.nextInt(4, 100)).toMillis());
        suspend(members.stream().filter(member -> member.machine().isUp()).toList());
        long firstOffset = client.maxOffset(queue);
        client.fill(queue, 2);
        stage.pass(AWAKE_MILLIS);
        stage.require(
                "one wrong clock does not replace the agreed time",
                others.isEmpty() || clocks.maxErrorMillis() <= TOLERANCE_MILLIS,
                "a leader that was off by " + clocks.maxErrorMillis() + " ms");
        jumped.machine().kill();
        stage.cluster.start();
        stage.awaitHealthy();
        stage.pass(AWAKE_MILLIS / 2);
        long minOffset = client.minOffset(queue);
        stage.require("a clock jump deletes no fresh message", minOffset <= firstOffset, "the first at " + minOffset);
    }

    private void suspend(List<SimulatedMember> running) {
        stage.pass(5_000);
        running.forEach(member -> member.machine().pause());
        stage.pass(SUSPENDED.toMillis());
        running.forEach(member -> member.machine().resume());
        stage.pass(15_000);
    }
}
