// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.cluster.BrokerMetric;
import io.trijet.replication.ReplicationMetric;
import io.trijet.replication.ReplicationMode;
import io.trijet.simulation.checker.Guarantee;
import io.trijet.simulation.checker.SendOutcome;
import io.trijet.storage.Retention;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Members that return after the log that they need was deleted, and install a snapshot, with clients.
final class SeededTest {
    private static final int SEGMENT = 8 * 1024;

    @ParameterizedTest
    @EnumSource(
            value = ReplicationMode.class,
            names = {"ASYNC", "SYNC", "RAFT"})
    void a_member_that_was_away_for_too_long_gets_all_that_is_kept_and_serves_it(ReplicationMode mode) {
        var scene = scene(mode, 4);
        var away = scene.member(2);
        scene.sendAcknowledged(20);
        scene.kill(away);
        sendUntilDeleted(scene);
        scene.start(away);
        scene.until("it begins anew", () -> count(away, ReplicationMetric.RESEEDED.name()) == 1);
        scene.sendThrough(10);
        scene.untilEqual();
        // What the leader wants deleted goes on each member with a round of its own.
        scene.pass(3_000);
        assertThat(scene.ids(away)).isEqualTo(scene.ids(scene.leader())).hasSizeGreaterThan(50);
        assertThat(scene.replication(away).start())
                .isPositive()
                .isLessThanOrEqualTo(scene.replication(scene.leader()).start());
        scene.judge(Guarantee.KEPT);
    }

    /// Each was back, whole and admitted before the next one lost its disk.
    @Test
    void disks_that_are_lost_one_after_another_lose_nothing_that_is_kept() {
        var scene = scene(ReplicationMode.RAFT, 40);
        sendUntilDeleted(scene);
        for (int number : new int[] {1, 2, 0}) {
            var member = scene.member(number);
            scene.kill(member);
            member.wipe();
            scene.start(member);
            scene.until("all are whole again", () -> scene.cluster().isHealthy() && leads(scene));
            scene.sendThrough(3);
            scene.untilEqual();
        }
        assertThat(count(scene.member(0), ReplicationMetric.RESEEDED.name())).isPositive();
        scene.judge(Guarantee.KEPT);
    }

    /// The new master has what it was given when it was behind, and numbers on.
    @Test
    void a_slave_that_was_seeded_is_promoted_and_goes_on() {
        var scene = scene(ReplicationMode.SYNC, 4);
        var away = scene.member(1);
        scene.sendAcknowledged(20);
        scene.commit(5);
        scene.kill(away);
        sendUntilDeleted(scene);
        scene.start(away);
        scene.untilEqual();
        long end = scene.end();
        scene.promoted(away);
        scene.until(
                "sends are acknowledged", () -> scene.cluster().leader().isPresent() && scene.send() == SendOutcome.OK);
        assertThat(scene.end()).isGreaterThan(end);
        assertThat(scene.progress()).isEqualTo(5);
        scene.untilEqual();
        scene.judge(Guarantee.KEPT);
    }

    private static boolean leads(Scene scene) {
        return scene.cluster().leader().isPresent();
    }

    private static Scene scene(ReplicationMode mode, int segments) {
        var keep = Retention.Limits.DEFAULT.keep();
        return Scene.of(mode, 3, 7, SEGMENT, RetentionPlan.byLimits(keep, (long) segments * SEGMENT, 0));
    }

    private static void sendUntilDeleted(Scene scene) {
        var leader = scene.leader();
        while (count(leader, BrokerMetric.LOG_BYTES_DELETED.name()) == 0) scene.sendAcknowledged(50);
        // A little more, so that what a member lacks is gone for good.
        scene.sendAcknowledged(150);
        scene.pass(2_500);
    }

    private static long count(SimulatedMember member, String metric) {
        return member.machine().meter().counts().getOrDefault(metric, 0L);
    }
}
