// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.log;

import static io.trijet.broker.ConsumerWorld.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.broker.ConsumerWorld;
import io.trijet.broker.timer.SmallLog;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.HeaderEncoding;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.Response;
import io.trijet.protocol.name.ClientVersion;
import io.trijet.protocol.name.Language;
import io.trijet.replication.ReplicationMode;
import io.trijet.storage.Retention;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/// The disk of a leader fills while its followers have space.
final class FullLeaderTest {
    private static final int QUEUES = 100;
    private static final String GROUP = "g".repeat(100);

    private static ConsumerWorld world(ReplicationMode mode, int rejectPercent) {
        var keep = Duration.ofDays(1);
        var world = ConsumerWorld.configured(
                mode,
                3,
                settings -> SmallLog.keeping(keep, Long.MAX_VALUE)
                        .apply(settings)
                        .with(new Retention.Limits(keep, Long.MAX_VALUE, 85, rejectPercent)));
        world.createTopic("T", QUEUES);
        world.send("T", 0, "stored");
        world.heartbeat(world.leader(), world.connect(), "reader", GROUP, "T", "*");
        return world;
    }

    private static Fields progress(int queue, long offset) {
        return Fields.of("consumerGroup", GROUP, "topic", "T", "queueId", "" + queue, "commitOffset", "" + offset);
    }

    /// Commits offsets until the leader has no space for them.
    private static void exhaust(ConsumerWorld world, ConsumerWorld.Node leader) {
        leader.machine().disk().limitFreeSpace(0);
        var line = world.connect();
        for (int offset = 1; offset < 200; offset++) {
            for (int queue = 0; queue < QUEUES; queue++)
                world.post(leader, line, RequestCode.UPDATE_CONSUMER_OFFSET, progress(queue, offset));
            world.world.runFor(SECOND / 4);
            var response = world.ask(leader, line, RequestCode.UPDATE_CONSUMER_OFFSET, progress(0, offset));
            if (response.code() != 0) return;
        }
        throw new AssertionError("the leader still has space");
    }

    /// Returns the response to an offset query of a client of version 4.9.8, or empty if its connection is closed.
    private static Optional<Frame> query(ConsumerWorld world, ConsumerWorld.Node node, Language language) {
        var line = world.connect();
        var frame = new Frame(
                HeaderEncoding.JSON,
                RequestCode.QUERY_CONSUMER_OFFSET,
                language,
                ClientVersion.number("4.9.8"),
                1,
                0,
                null,
                progress(0, 0),
                Response.NO_BODY);
        node.lane().post(() -> node.broker().handle(frame, line));
        world.world.runFor(SECOND);
        if (line.answer(1).isEmpty()) assertThat(line.closedBecause()).isNotEmpty();
        return line.answer(1);
    }

    @ParameterizedTest
    @EnumSource(names = {"SYNC", "ASYNC"})
    void old_clients_get_no_error_that_they_would_take_for_a_missing_offset(ReplicationMode mode) {
        var world = world(mode, 95);
        var leader = world.leader();
        exhaust(world, leader);

        for (int i = 0; i < 3; i++) {
            assertThat(query(world, world.node(i), Language.JAVA)).isEmpty();
            var response = query(world, world.node(i), Language.CPP).orElseThrow();
            assertThat(response.code()).isZero();
            assertThat(ConsumerWorld.number(response, "offset")).isEqualTo(-2);
        }

        leader.machine().disk().restoreFreeSpace();
        world.settle();
        assertThat(ConsumerWorld.number(query(world, leader, Language.JAVA).orElseThrow(), "offset"))
                .isPositive();
        world.send("T", 0, "more");
    }

    @ParameterizedTest
    @CsvSource({"95, 0", "100, 100000", "100, 1200000"})
    void a_raft_leader_without_space_for_messages_hands_over(int rejectPercent, long freeBytes) {
        var world = world(ReplicationMode.RAFT, rejectPercent);
        var full = world.leader();
        full.machine().disk().limitFreeSpace(freeBytes);
        world.world.runFor(5 * SECOND);

        assertThat(world.leader()).isNotSameAs(full);
        world.send("T", 0, "x".repeat(500_000));
    }
}
