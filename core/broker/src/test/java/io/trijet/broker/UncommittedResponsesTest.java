// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker;

import static io.trijet.broker.ConsumerWorld.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.broker.timer.SmallLog;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.Request;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.Result;
import io.trijet.protocol.message.MessageId;
import io.trijet.protocol.message.MessageProperties;
import io.trijet.protocol.message.MessageSysFlag;
import io.trijet.protocol.name.Language;
import io.trijet.replication.ReplicationMode;
import io.trijet.shard.request.CloseListeners;
import io.trijet.shard.request.Principal;
import java.util.ArrayList;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// What a master confirms to a client still holds after its slave is promoted.
final class UncommittedResponsesTest {
    enum Slave {
        CONNECTED,
        JUST_CUT_OFF,
        LONG_CUT_OFF
    }

    private final ConsumerWorld world = ConsumerWorld.of(ReplicationMode.SYNC, 2);

    @BeforeEach
    void createTopicAndGroup() {
        world.createTopic("T", 1);
        world.registerPullConsumer(world.connect(), "c1", "g", "T");
    }

    @ParameterizedTest
    @EnumSource
    void a_recall_is_confirmed_only_if_it_survives_a_failover(Slave slave) {
        var recall = sendDelayed();
        leave(slave);
        boolean isConfirmed = isConfirmed(RequestCode.RECALL_MESSAGE, recall);
        failOver();

        assertThat(SmallLog.oldest(world, "T")).hasSize(isConfirmed ? 0 : 1);
    }

    @ParameterizedTest
    @EnumSource
    void a_confirmed_commit_needs_no_transaction_check(Slave slave) {
        var commit = sendHalf(world);
        leave(slave);
        boolean isConfirmed = isConfirmed(RequestCode.END_TRANSACTION, commit);
        failOver();

        assertThat(SmallLog.oldest(world, "T")).hasSize(isConfirmed ? 1 : 0);
    }

    @ParameterizedTest
    @EnumSource
    void an_offset_that_a_mirror_has_read_back_survives(Slave slave) {
        world.send("T", 0, "copy");
        leave(slave);
        var query = commitOffset();
        assertThat(isConfirmed(RequestCode.QUERY_CONSUMER_OFFSET, queue().build()))
                .isTrue();
        boolean isConfirmed = isConfirmed(RequestCode.QUERY_CONSUMER_OFFSET, query);
        failOver();

        assertThat(ask(RequestCode.QUERY_CONSUMER_OFFSET, query).code())
                .isEqualTo(isConfirmed ? ResponseCode.SUCCESS : ResponseCode.QUERY_NOT_FOUND);
    }

    /// The session acknowledges the original next, and repeats that at a new master.
    @ParameterizedTest
    @EnumSource
    void a_version_5_dead_letter_survives(Slave slave) {
        long offset = physicalOffset(world.send("T", 0, "fails"));
        leave(slave);
        var copy = new Request.SendBack(offset, "g", -1, Optional.of("T"), OptionalInt.empty());
        var results = new ArrayList<Result>();
        var router = world.leader().broker().parts().requests().router();
        var sender = new Principal("c1", Language.JAVA, "5.1.2", Optional.empty(), new CloseListeners());
        world.leader().lane().post(() -> router.submit(copy, 0, sender, world.connect(), results::add));
        world.world.runFor(10 * SECOND);
        failOver();

        var letters = ask(RequestCode.PULL_MESSAGE, ConsumerWorld.pull("g", "%DLQ%g", 0, 0, 4, 0, "*", 0));
        assertThat(results.getFirst().code() == ResponseCode.SUCCESS)
                .isEqualTo(letters.code() == ResponseCode.SUCCESS)
                .isEqualTo(slave == Slave.CONNECTED);
    }

    @Test
    void repeated_requests_succeed_once_the_slave_is_back() {
        var recall = sendDelayed();
        var commit = sendHalf(world);
        leave(Slave.LONG_CUT_OFF);
        var query = commitOffset();
        assertThat(isConfirmed(RequestCode.RECALL_MESSAGE, recall)).isFalse();
        assertThat(isConfirmed(RequestCode.END_TRANSACTION, commit)).isFalse();
        world.network.healAll();
        world.world.runFor(20 * SECOND);

        assertThat(isConfirmed(RequestCode.RECALL_MESSAGE, recall)).isTrue();
        assertThat(isConfirmed(RequestCode.END_TRANSACTION, commit)).isTrue();
        assertThat(isConfirmed(RequestCode.QUERY_CONSUMER_OFFSET, query)).isTrue();
        world.world.runFor(60 * SECOND);
        assertThat(SmallLog.oldest(world, "T")).hasSize(1);
    }

    @ParameterizedTest
    @EnumSource(names = {"RAFT", "SYNC"})
    void a_repeated_commit_waits_for_the_first(ReplicationMode mode) {
        var healthy = ConsumerWorld.of(mode, 3);
        healthy.createTopic("T", 1);
        var commit = sendHalf(healthy);
        healthy.settle();
        var leader = healthy.leader();
        healthy.post(leader, healthy.connect(), RequestCode.END_TRANSACTION, commit);

        var repeated = healthy.ask(leader, healthy.connect(), RequestCode.END_TRANSACTION, commit);

        assertThat(repeated.code()).isEqualTo(ResponseCode.SUCCESS);
        healthy.settle();
        assertThat(SmallLog.oldest(healthy, "T")).hasSize(1);
    }

    @Test
    void a_slave_without_a_master_confirms_no_offset_to_a_mirror() {
        var query = commitOffset();
        world.settle();
        world.node(0).kill();
        world.world.runFor(10 * SECOND);

        var response = world.ask(world.node(1), world.connect(), RequestCode.QUERY_CONSUMER_OFFSET, query);
        assertThat(response.code()).isEqualTo(ResponseCode.SERVICE_NOT_AVAILABLE);
    }

    /// Sends a delayed message, and returns the fields of its recall.
    private Fields sendDelayed() {
        var handle =
                world.send("T", 0, "delayed", SmallLog.delay(60_000)).fields().get("recallHandle");
        return Fields.of("producerGroup", "p", "topic", "T", "recallHandle", Objects.requireNonNull(handle));
    }

    /// Sends a half message, and returns the fields of its commit.
    private static Fields sendHalf(ConsumerWorld world) {
        var properties = MessageProperties.of(Map.of("TRAN_MSG", "true", "PGROUP", "p"));
        var sent = world.send("T", 0, "half", properties.encodedText());
        return Fields.builder()
                .add("producerGroup", "p")
                .add("tranStateTableOffset", ConsumerWorld.number(sent, "queueOffset"))
                .add("commitLogOffset", physicalOffset(sent))
                .add("commitOrRollback", MessageSysFlag.TRANSACTION_COMMIT)
                .add("msgId", "k")
                .build();
    }

    /// Commits an offset, and returns the fields with which a mirror reads it back.
    private Fields commitOffset() {
        ask(RequestCode.UPDATE_CONSUMER_OFFSET, queue().add("commitOffset", 0).build());
        return queue().add("setZeroIfNotFound", false)
                .add("trijetDurableOnly", true)
                .build();
    }

    private static Fields.Builder queue() {
        return Fields.builder().add("consumerGroup", "g").add("topic", "T").add("queueId", 0);
    }

    private static long physicalOffset(Frame sent) {
        return MessageId.parse(Objects.requireNonNull(sent.fields().get("msgId")))
                .physicalOffset();
    }

    private void leave(Slave slave) {
        world.settle();
        if (slave != Slave.CONNECTED)
            world.network.isolate(world.node(1).machine.id());
        if (slave == Slave.LONG_CUT_OFF) world.world.runFor(10 * SECOND);
    }

    private void failOver() {
        world.node(0).kill();
        world.node(1).broker().promote(ConsumerWorld.SHARD, false, _ -> {});
        world.world.runFor(10 * SECOND);
        world.network.healAll();
        world.node(0).start();
        world.world.runFor(70 * SECOND);
        assertThat(world.node(1).leads()).isTrue();
    }

    /// Returns true if the request or its repetition succeeds.
    private boolean isConfirmed(int code, Fields fields) {
        for (int attempt = 0; attempt < 2; attempt++) if (ask(code, fields).code() == ResponseCode.SUCCESS) return true;
        return false;
    }

    private Frame ask(int code, Fields fields) {
        return world.ask(world.leader(), world.connect(), code, fields);
    }
}
