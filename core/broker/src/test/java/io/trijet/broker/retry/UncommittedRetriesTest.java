// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.retry;

import static io.trijet.broker.ConsumerWorld.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.broker.ConsumerWorld;
import io.trijet.protocol.Fields;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.message.StoredMessage;
import io.trijet.replication.PromoteOutcome;
import io.trijet.replication.ReplicationMode;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// A pulling consumer commits past a message that it has sent back, also at a new master that lacks the retry.
final class UncommittedRetriesTest {
    private static final String RETRIES = "%RETRY%g";
    /// The responses to a send for which the Java client throws no exception.
    private static final Set<Integer> SENT = Set.of(
            ResponseCode.SUCCESS,
            ResponseCode.SLAVE_NOT_AVAILABLE,
            ResponseCode.FLUSH_SLAVE_TIMEOUT,
            ResponseCode.FLUSH_DISK_TIMEOUT);

    enum Slave {
        CONNECTED,
        JUST_CUT_OFF,
        LONG_CUT_OFF
    }

    private final ConsumerWorld world = ConsumerWorld.of(ReplicationMode.SYNC, 2);
    private long physicalOffset;

    @BeforeEach
    void receiveOne() {
        world.createTopic("T", 1);
        world.heartbeat(world.leader(), world.connect(), "c1", "g", "T", "*");
        world.send("T", 0, "fails");
        physicalOffset = pull("T", 0).getFirst().physicalOffset();
        world.world.runFor(SECOND);
    }

    @ParameterizedTest
    @EnumSource
    void a_failed_message_survives_a_promotion(Slave slave) {
        if (slave != Slave.CONNECTED)
            world.network.isolate(world.node(1).machine.id());
        if (slave == Slave.LONG_CUT_OFF) world.world.runFor(10 * SECOND);
        long offset = sendBack() ? 1 : 0;
        world.node(0).kill();
        var outcomes = new ArrayList<PromoteOutcome>();
        world.node(1).broker().promote(ConsumerWorld.SHARD, false, outcomes::add);
        world.world.runFor(10 * SECOND);
        assertThat(outcomes).containsExactly(new PromoteOutcome.Promoted(2049, 0, 0));
        world.network.healAll();
        world.node(0).start();
        world.world.runFor(30 * SECOND);

        assertThat(pull("T", offset).size() + pull(RETRIES, 0).size()).isEqualTo(1);
    }

    @Test
    void rejected_retries_do_not_pile_up_on_a_master_without_a_slave() {
        world.node(1).kill();
        world.world.runFor(10 * SECOND);
        for (int i = 0; i < 3; i++) assertThat(sendBack()).isFalse();
        world.node(1).start();
        world.world.runFor(10 * SECOND);
        assertThat(sendBack()).isTrue();
        world.world.runFor(30 * SECOND);

        assertThat(pull(RETRIES, 0)).hasSize(1);
    }

    @Test
    void a_consumer_keeps_a_message_whose_retry_is_not_fsynced_in_time() {
        world.leader().machine.disk().fsyncTakes(12 * SECOND, 12 * SECOND);
        assertThat(sendBack()).isFalse();
    }

    /// Returns true if the consumer may discard the message. Like the Java client, it falls back to a plain send.
    private boolean sendBack() {
        var line = world.connect();
        var fields = Fields.of("offset", Long.toString(physicalOffset), "group", "g", "delayLevel", "0");
        var response = world.ask(world.leader(), line, RequestCode.CONSUMER_SEND_MSG_BACK, fields);
        if (response.code() == ResponseCode.SUCCESS) return true;
        int send = world.postSend(world.leader(), line, RETRIES, 0, "fails", "");
        world.world.runUntil(() -> line.answer(send).isPresent(), 10 * SECOND);
        return SENT.contains(line.answer(send).orElseThrow().code());
    }

    private List<StoredMessage> pull(String topic, long offset) {
        var pull = ConsumerWorld.pull("g", topic, 0, offset, 4, 0, "*", 0);
        return ConsumerWorld.messages(world.ask(world.leader(), world.connect(), RequestCode.PULL_MESSAGE, pull));
    }
}
