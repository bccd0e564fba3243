// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.log;

import static io.trijet.broker.ConsumerWorld.MILLI;
import static io.trijet.broker.ConsumerWorld.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.broker.ConsumerWorld;
import io.trijet.broker.timer.SmallLog;
import io.trijet.cluster.BrokerMetric;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.ResponseCode;
import io.trijet.replication.ReplicationMode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// A replica deletes a part of its log, crashes before its next periodic save of the safe end, and is elected.
final class CrashAfterDeletionTest {
    private static final String RETRIES = "%RETRY%g";

    private final ConsumerWorld world =
            ConsumerWorld.configured(ReplicationMode.RAFT, 3, SmallLog.keeping(Duration.ofHours(1), 2 << 20));
    private final ConsumerWorld.Node first = world.node(1);

    CrashAfterDeletionTest() {
        first.kill();
        // Shifts its housekeeping, so that it deletes before it saves the safe end.
        world.world.runFor(800 * MILLI);
        first.start();
        world.settle();
        world.createTopic("kept", 1, "+reserve.time=720");
        world.send(RETRIES, 0, "owed");
        world.heartbeat(world.leader(), world.connect(), "client", "g", "T", "*");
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
    }

    @Test
    void a_reset_to_the_oldest_retry_does_not_skip_it() {
        var reset = retries().add("group", "g").add("timestamp", 0).add("isForce", true);
        var answers = askDuringElection(RequestCode.INVOKE_BROKER_TO_RESET_OFFSET, reset.build());
        assertThat(answers.filter(answer -> answer.code() == ResponseCode.SUCCESS)
                        .map(answer -> ConsumerWorld.text(answer.body()))
                        .distinct())
                .singleElement()
                .asString()
                .endsWith(":0}}");
    }

    @Test
    void a_restart_without_a_saved_safe_end_moves_no_pull_past_kept_retries() {
        loseSafeEnd();
        var pull = ConsumerWorld.pull("g", RETRIES, 0, 0, 4, 0, "*", 0);
        assertThat(askDuringElection(RequestCode.PULL_MESSAGE, pull)
                        .map(Frame::code)
                        .distinct())
                .contains(ResponseCode.SUCCESS)
                .doesNotContain(ResponseCode.PULL_OFFSET_MOVED);
    }

    @Test
    void a_restart_without_a_saved_safe_end_moves_no_pop_past_kept_retries() {
        loseSafeEnd();
        var pop = retries()
                .add("consumerGroup", "g")
                .add("maxMsgNums", 32)
                .add("invisibleTime", 60_000)
                .add("initMode", 0);
        assertThat(askDuringElection(RequestCode.POP_MESSAGE, pop.build())
                        .map(ConsumerWorld::bodies)
                        .flatMap(List::stream))
                .containsExactly("owed");
    }

    private static Fields.Builder retries() {
        return Fields.builder().add("topic", RETRIES).add("queueId", 0);
    }

    private void loseSafeEnd() {
        for (var directory : first.machine.disk().tree()) directory.delete("safe");
    }

    private Stream<Frame> askDuringElection(int code, Fields fields) {
        world.network.isolate(first.config.self());
        first.start();
        world.node(2).start();
        world.settle();
        world.network.healAll();

        var line = world.connect();
        var asked = new ArrayList<Integer>();
        for (int i = 0; i < 20_000 && !first.leads(); i++) {
            asked.add(world.post(first, line, code, fields));
            world.world.runFor(MILLI / 5);
        }
        world.settle();

        assertThat(first.leads()).isTrue();
        return asked.stream().flatMap(opaque -> line.answer(opaque).stream());
    }
}
