// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.log;

import static io.trijet.broker.ConsumerWorld.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.broker.ConsumerWorld;
import io.trijet.broker.timer.SmallLog;
import io.trijet.protocol.RequestCode;
import io.trijet.replication.ReplicationMetric;
import io.trijet.replication.ReplicationMode;
import io.trijet.replication.ReplicationView;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The log has filled one follower's disk. The leader then deletes most of its log, and nothing more is written.
/// Segments have a MiB, and hold three messages.
@ParameterizedClass
@EnumSource(names = {"RAFT", "SYNC", "ASYNC"})
final class FullFollowerTest {
    private static final String BODY = "x".repeat(340_000);
    private static final long MIB = 1 << 20;

    private final ConsumerWorld world;
    private final ConsumerWorld.Node full;

    FullFollowerTest(ReplicationMode mode) {
        world = ConsumerWorld.configured(mode, 3, SmallLog.keeping(Duration.ofDays(1), Long.MAX_VALUE));
        full = world.node(world.node(2).leads() ? 1 : 2);
    }

    private void fillFollower(int missedCount) {
        world.createTopic("T", 1);
        world.createTopic("kept", 1);
        world.send("kept", 0, "owed");
        for (int i = 0; i < 30; i++) world.send("T", 0, BODY);
        world.world.runFor(SECOND);
        full.machine().disk().capacity(200 * MIB);
        full.machine().disk().limitFreeSpace(MIB - 100_000);
        for (int i = 0; i < missedCount; i++) world.send("T", 0, BODY);
        // The follower learns of this retention only after it has deleted the message.
        world.createTopic("kept", 1, "+reserve.time=720");
    }

    private void retain(long bytes) {
        for (int i = 0; i < 3; i++) {
            world.node(i).restartWith(SmallLog.keeping(Duration.ofDays(1), bytes));
            world.world.runFor(5 * SECOND);
        }
        world.world.runFor(100 * SECOND);
    }

    private static ReplicationView log(ConsumerWorld.Node node) {
        return node.broker().view().shards().getFirst().replication();
    }

    private long count(ReplicationMetric metric) {
        return full.machine().meter().count(metric);
    }

    @ParameterizedTest
    @ValueSource(longs = {4 * MIB, 6 * MIB})
    void the_follower_deletes_the_start_of_its_log_and_catches_up(long retainedBytes) {
        fillFollower(12);
        long stuckEnd = log(full).end();
        retain(retainedBytes);
        assertThat(log(world.leader()).start()).isPositive().isLessThanOrEqualTo(stuckEnd);

        assertThat(log(full).end()).isEqualTo(log(world.leader()).end());
        assertThat(count(ReplicationMetric.FULL_LOGS_SHORTENED)).isOne();
        var pull = ConsumerWorld.pull("g", "kept", 0, 0, 4, 0, "*", 0);
        assertThat(ConsumerWorld.bodies(world.ask(full, world.connect(), RequestCode.PULL_MESSAGE, pull)))
                .containsExactly("owed");
        assertThat(full.broker().view().shards().getFirst().queues())
                .isEqualTo(world.leader().broker().view().shards().getFirst().queues());
    }

    @Test
    void a_follower_with_all_records_but_no_room_for_kept_messages_deletes_the_start_of_its_log() {
        world.createTopic("T", 1);
        world.createTopic("kept", 1, "+reserve.time=720");
        world.send("kept", 0, "owed");
        for (int i = 0; i < 10; i++) world.send("T", 0, BODY);
        for (int i = 0; i < 3; i++) {
            world.node(i).restartWith(SmallLog.keeping(Duration.ofMinutes(1), Long.MAX_VALUE));
            world.world.runFor(5 * SECOND);
        }
        var follower = world.node(world.node(2).leads() ? 1 : 2);
        world.send("T", 0, "preallocates the log");
        world.world.runFor(SECOND);
        follower.machine().disk().capacity(200 * MIB);
        follower.machine().disk().limitFreeSpace(MIB - 100_000);

        world.world.runFor(150 * SECOND);

        assertThat(follower.machine().meter().count(ReplicationMetric.APPENDS_PUT_OFF))
                .isZero();
        assertThat(log(follower).start()).isPositive();
        var pull = ConsumerWorld.pull("g", "kept", 0, 0, 4, 0, "*", 0);
        assertThat(ConsumerWorld.bodies(world.ask(follower, world.connect(), RequestCode.PULL_MESSAGE, pull)))
                .containsExactly("owed");
    }

    @Test
    @Tag("long")
    void the_follower_deletes_its_log_to_make_room_for_a_snapshot() {
        for (int i = 0; i < 1000; i++) world.createTopic("t".repeat(120) + i, 1);
        fillFollower(30);
        full.machine().disk().limitFreeSpace(150_000);
        retain(3 * MIB);
        assertThat(count(ReplicationMetric.RESEEDED)).isPositive();
        assertThat(log(full).end()).isEqualTo(log(world.leader()).end());
    }

    @Test
    @Tag("long")
    void the_follower_keeps_its_log_if_the_deletion_would_not_let_it_catch_up() {
        fillFollower(30);
        retain(18 * MIB);
        assertThat(log(world.leader()).start()).isPositive();
        assertThat(log(full).start()).isZero();
    }
}
