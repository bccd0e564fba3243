// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.MessageQueue;
import io.trijet.protocol.body.QueueLockRequest;
import io.trijet.replication.ReplicationMode;
import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// Requests that reach a leader just after it has lost contact with its followers, which then elect another one.
final class IsolatedLeaderTest {
    private final ConsumerWorld world = ConsumerWorld.of(ReplicationMode.RAFT, 3);
    private final ConsumerWorld.Node leader = world.leader();
    private final ClientLine line = world.connect();

    IsolatedLeaderTest() {
        world.createTopic("T", 1);
        world.heartbeat(leader, line, "c1", "g", "T", "*");
        world.settle();
    }

    private Optional<Integer> askWhileIsolated(int code, Fields fields, MemorySegment body) {
        world.network.isolate(leader.machine.id());
        int asked = world.post(leader, line, code, fields, body);
        world.world.runFor(20 * ConsumerWorld.SECOND);
        return line.answer(asked).map(Frame::code);
    }

    @Test
    void an_isolated_leader_grants_no_lock() {
        var lock = new QueueLockRequest("g", "c1", List.of(new MessageQueue("T", ConsumerWorld.SHARD, 0)));

        assertThat(askWhileIsolated(RequestCode.LOCK_BATCH_MQ, Fields.NONE, lock.encode()))
                .isEmpty();
        assertThat(line.closedBecause()).contains("no leader was found");
    }

    @Test
    void an_isolated_leader_lists_no_transactions() {
        assertThat(askWhileIsolated(RequestCode.LIST_TRANSACTIONS, Fields.of("index", "0"), Response.NO_BODY))
                .hasValue(ResponseCode.SERVICE_NOT_AVAILABLE);
    }

    @Test
    void an_isolated_leader_confirms_no_recall() {
        var sent = world.send("T", 0, "later", "TIMER_DELAY_MS\u000160000\u0002");
        var recall =
                Fields.of("producerGroup", "p", "topic", "T", "recallHandle", TestClient.field(sent, "recallHandle"));

        assertThat(askWhileIsolated(RequestCode.RECALL_MESSAGE, recall, Response.NO_BODY))
                .hasValue(ResponseCode.SERVICE_NOT_AVAILABLE);
    }

    /// The consumer may have read that far at the next leader.
    @Test
    void an_isolated_leader_does_not_correct_an_offset_beyond_its_queue() {
        var pull = ConsumerWorld.pull("g", "T", 0, 100);

        assertThat(askWhileIsolated(RequestCode.PULL_MESSAGE, pull, Response.NO_BODY))
                .hasValue(ResponseCode.PULL_NOT_FOUND);
    }

    /// An empty response would promise the group all later messages.
    @Test
    void an_isolated_leader_fails_a_waiting_pop_during_a_transfer_instead_of_returning_it_empty() {
        var pop = Fields.of(
                "consumerGroup",
                "new",
                "topic",
                "T",
                "queueId",
                "-1",
                "maxMsgNums",
                "1",
                "invisibleTime",
                "10000",
                "pollTime",
                "100");
        // The group's start is stored, but a queue that is added later has no offset yet.
        world.ask(leader, line, RequestCode.POP_MESSAGE, pop);
        world.createTopic("T", 8);
        world.network.isolate(leader.machine.id());
        world.post(leader, world.connect(), RequestCode.POP_MESSAGE, pop);
        int waiting = world.post(leader, line, RequestCode.POP_MESSAGE, pop);
        world.world.runFor(10 * ConsumerWorld.MILLI);

        leader.broker()
                .transfer(
                        ConsumerWorld.SHARD,
                        world.node(leader == world.node(0) ? 1 : 0).machine.id(),
                        _ -> {});
        world.settle();

        assertThat(line.answer(waiting).map(Frame::code)).hasValue(ResponseCode.SERVICE_NOT_AVAILABLE);
    }
}
