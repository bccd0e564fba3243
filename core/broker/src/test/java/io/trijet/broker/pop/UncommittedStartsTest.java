// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.pop;

import static io.trijet.broker.ConsumerWorld.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.broker.ConsumerWorld;
import io.trijet.broker.timer.SmallLog;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.ResponseCode;
import io.trijet.replication.ReplicationMode;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// A new master that lacks a POP group's start offset starts the group again, at the queue's new end.
final class UncommittedStartsTest {
    private static final String TRIMMED = "filler";

    enum Slave {
        CONNECTED,
        JUST_CUT_OFF,
        LONG_CUT_OFF
    }

    private final ConsumerWorld world =
            ConsumerWorld.configured(ReplicationMode.SYNC, 2, SmallLog.keeping(Duration.ofDays(1), 3 << 20));

    @BeforeEach
    void deleteTheOldestMessages() {
        world.createTopic(TRIMMED, 1);
        SmallLog.fill(world, 6);
        assertThat(SmallLog.oldest(world, TRIMMED).getFirst().queueOffset()).isPositive();
    }

    @ParameterizedTest
    @EnumSource
    void a_group_receives_what_is_sent_after_its_first_empty_response(Slave slave) {
        receivesAfterFailover(slave, TRIMMED);
    }

    @ParameterizedTest
    @EnumSource
    void a_group_that_starts_in_an_expired_queue_receives_its_next_message(Slave slave) {
        world.createTopic("idle", 1);
        world.send("idle", 0, "expires");
        SmallLog.fill(world, 6);
        assertThat(SmallLog.oldest(world, "idle")).isEmpty();

        receivesAfterFailover(slave, "idle");
    }

    private void receivesAfterFailover(Slave slave, String topic) {
        if (slave != Slave.CONNECTED)
            world.network.isolate(world.node(1).machine.id());
        if (slave == Slave.LONG_CUT_OFF) world.world.runFor(10 * SECOND);
        boolean hasStarted = IntStream.range(0, 2).anyMatch(_ -> pop(topic).code() == ResponseCode.POLLING_TIMEOUT);
        world.node(0).kill();
        world.node(1).broker().promote(ConsumerWorld.SHARD, false, _ -> {});
        world.world.runFor(10 * SECOND);
        world.network.healAll();
        world.node(0).start();
        world.world.runFor(30 * SECOND);
        assertThat(world.node(1).leads()).isTrue();
        if (!hasStarted) assertThat(pop(topic).code()).isEqualTo(ResponseCode.POLLING_TIMEOUT);

        assertThat(world.send(topic, 0, "owed").code()).isEqualTo(ResponseCode.SUCCESS);
        world.settle();

        assertThat(ConsumerWorld.bodies(pop(topic))).containsExactly("owed");
    }

    @Test
    void a_start_that_is_not_fsynced_in_time_is_not_confirmed() {
        world.leader().machine.disk().fsyncTakes(12 * SECOND, 12 * SECOND);
        assertThat(pop(TRIMMED).code()).isEqualTo(ResponseCode.SERVICE_NOT_AVAILABLE);
    }

    @Test
    void a_master_without_a_slave_serves_a_group_that_has_started_or_skips_nothing() {
        pop(TRIMMED);
        world.send(TRIMMED, 0, "next");
        world.createTopic("whole", 1);
        world.send("whole", 0, "first");
        world.node(1).kill();
        world.world.runFor(10 * SECOND);

        assertThat(ConsumerWorld.bodies(pop(TRIMMED))).containsExactly("next");
        assertThat(ConsumerWorld.bodies(pop("whole"))).containsExactly("first");
    }

    private Frame pop(String topic) {
        var fields = Fields.builder()
                .add("consumerGroup", "g")
                .add("topic", topic)
                .add("queueId", -1)
                .add("maxMsgNums", 1)
                .add("invisibleTime", 60_000)
                .add("pollTime", 0)
                .add("initMode", 1);
        return world.ask(world.leader(), world.connect(), RequestCode.POP_MESSAGE, fields.build());
    }
}
