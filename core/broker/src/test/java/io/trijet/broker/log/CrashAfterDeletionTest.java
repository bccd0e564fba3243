// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.log;

import static io.trijet.broker.ConsumerWorld.MILLI;
import static io.trijet.broker.ConsumerWorld.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.broker.ConsumerWorld;
import io.trijet.broker.timer.SmallLog;
import io.trijet.protocol.Frame;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.ResponseCode;
import io.trijet.replication.ReplicationMode;
import io.trijet.shard.BrokerMetric;
import java.time.Duration;
import java.util.ArrayList;
import org.junit.jupiter.api.Test;

/// A replica deletes a part of its log, and crashes before it has saved that the record which allowed this is safe.
final class CrashAfterDeletionTest {
    private static final String RETRIES = "%RETRY%g";

    private final ConsumerWorld world =
            ConsumerWorld.configured(ReplicationMode.RAFT, 3, SmallLog.keeping(Duration.ofHours(1), 2 << 20));

    @Test
    void as_a_new_leader_it_moves_no_consumer_past_kept_retries() {
        var first = world.node(1);
        first.kill();
        // Shifts its housekeeping, so that it deletes before it saves the safe end.
        world.world.runFor(800 * MILLI);
        first.start();
        world.settle();
        world.createTopic("kept", 1, "+reserve.time=720");
        world.send(RETRIES, 0, "owed");
        for (int i = 0; i < 18; i++) world.send("T", 0, "x".repeat(100_000));
        world.world.runFor(10 * SECOND);
        for (int i = 0; i < 7; i++) world.send("T", 0, "x".repeat(100_000));
        assertThat(world.world.runUntil(() -> first.count(BrokerMetric.LOG_BYTES_DELETED) > 0, 30 * SECOND))
                .isTrue();
        world.world.runFor(5 * MILLI);
        // The longer log decides the election.
        world.node(2).cutPower();
        world.send("T", 0, "last");
        first.cutPower();
        world.node(0).cutPower();
        world.network.isolate(first.config.self());
        first.start();
        world.node(2).start();
        world.settle();
        world.network.healAll();

        var pull = ConsumerWorld.pull("g", RETRIES, 0, 0, 4, 0, "*", 0);
        var line = world.connect();
        var asked = new ArrayList<Integer>();
        for (int i = 0; i < 20_000 && !first.leads(); i++) {
            asked.add(world.post(first, line, RequestCode.PULL_MESSAGE, pull));
            world.world.runFor(MILLI / 5);
        }
        world.settle();

        assertThat(first.leads()).isTrue();
        assertThat(asked.stream()
                        .flatMap(opaque -> line.answer(opaque).stream())
                        .map(Frame::code)
                        .distinct())
                .contains(ResponseCode.SUCCESS)
                .doesNotContain(ResponseCode.PULL_OFFSET_MOVED);
    }
}
