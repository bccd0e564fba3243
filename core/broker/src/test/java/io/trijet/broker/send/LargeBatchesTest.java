// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.send;

import static io.trijet.broker.ConsumerWorld.SECOND;
import static io.trijet.broker.ConsumerWorld.number;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.broker.ClientLine;
import io.trijet.broker.ConsumerWorld;
import io.trijet.protocol.Frame;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.message.StoredMessage;
import io.trijet.replication.ReplicationMode;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// A batch that takes several tasks to validate is still one record, in its place among the sends to its topic.
final class LargeBatchesTest {
    private static final int COUNT = 1500;
    private static final List<String> BODIES =
            IntStream.range(0, COUNT).mapToObj(i -> "m" + i).toList();

    private final ConsumerWorld world = ConsumerWorld.of(ReplicationMode.RAFT, 3);
    private final ConsumerWorld.Node leader = world.leader();
    private final ClientLine line = world.connect();

    @BeforeEach
    void createTopics() {
        world.createTopic("T", 1);
        world.createTopic("other", 1);
    }

    private Frame await(int opaque) {
        world.world.runUntil(() -> line.answer(opaque).isPresent(), 10 * SECOND);
        return line.answer(opaque).orElseThrow();
    }

    private List<StoredMessage> stored(int count) {
        world.settle();
        var messages = new ArrayList<StoredMessage>();
        while (messages.size() < count) {
            var pull = ConsumerWorld.pull("g", "T", 0, messages.size(), 4, 0, "*", 0);
            var answer = world.ask(world.leader(), line, RequestCode.PULL_MESSAGE, pull);
            assertThat(answer.code()).isEqualTo(ResponseCode.SUCCESS);
            messages.addAll(ConsumerWorld.messages(answer));
        }
        return messages;
    }

    @Test
    void a_batch_of_many_messages_lets_other_requests_run_meanwhile() {
        int batch = world.postBatch(leader, line, "T", BODIES, _ -> "");
        int other = world.postSend(leader, line, "other", 0, "x", "");

        assertThat(await(batch).code()).isEqualTo(ResponseCode.SUCCESS);
        assertThat(line.answered()).containsExactly(other, batch);
    }

    @Test
    void a_batch_with_long_properties_lets_other_requests_run_meanwhile() {
        int batch = world.postBatch(leader, line, "T", BODIES.subList(0, 20), _ -> "\u0002".repeat(30_000));
        int other = world.postSend(leader, line, "other", 0, "x", "");

        assertThat(await(batch).code()).isEqualTo(ResponseCode.SUCCESS);
        assertThat(line.answered()).containsExactly(other, batch);
    }

    @Test
    void a_later_send_to_the_topic_does_not_overtake_a_large_batch() {
        int batch = world.postBatch(leader, line, "T", BODIES, _ -> "");
        int later = world.postSend(leader, line, "T", 0, "later", "");

        assertThat(number(await(batch), "queueOffset")).isZero();
        assertThat(number(await(later), "queueOffset")).isEqualTo(COUNT);
    }

    @Test
    void the_messages_of_a_large_batch_have_consecutive_offsets_and_the_reported_ids() {
        world.send("T", 0, "earlier");
        var answer = await(world.postBatch(leader, line, "T", BODIES, body -> "KEYS\u0001" + body));

        var messages = stored(COUNT + 1);
        var ids = String.valueOf(answer.fields().get("msgId")).split(",", -1);
        for (int i = 0; i < COUNT; i++) {
            var message = messages.get(i + 1);
            assertThat(message.queueOffset()).isEqualTo(i + 1);
            assertThat(message.offsetMessageId()).isEqualTo(ids[i]);
            assertThat(message.properties().get("KEYS")).contains(BODIES.get(i));
            assertThat(message.storeTimestamp())
                    .isGreaterThanOrEqualTo(messages.getFirst().storeTimestamp());
        }
    }

    @Test
    void an_illegal_last_message_rejects_the_whole_batch() {
        int batch =
                world.postBatch(leader, line, "T", BODIES, body -> body.equals(BODIES.getLast()) ? "DELAY\u00013" : "");
        int later = world.postSend(leader, line, "T", 0, "later", "");

        assertThat(await(batch).code()).isEqualTo(ResponseCode.MESSAGE_ILLEGAL);
        assertThat(number(await(later), "queueOffset")).isZero();
    }

    @Test
    void a_batch_that_exceeds_a_record_is_rejected_with_its_size() {
        var answer = await(world.postBatch(leader, line, "T", BODIES, _ -> "a\u0001" + "b".repeat(600)));

        assertThat(answer.code()).isEqualTo(ResponseCode.MESSAGE_ILLEGAL);
        assertThat(answer.remark()).matches("the send needs \\d{7} bytes in the log.*");
    }

    @Test
    void a_large_batch_goes_to_the_next_leader_if_a_transfer_interrupts_it() {
        var earlier = world.send("other", 0, "x");
        var next = world.node(0).equals(leader) ? world.node(1) : world.node(0);
        int batch = world.postBatch(leader, line, "T", BODIES, _ -> "");
        int later = world.postSend(leader, line, "T", 0, "later", "");
        leader.lane().post(() -> leader.broker().transfer(ConsumerWorld.SHARD, next.machine.id(), _ -> {}));

        assertThat(number(await(batch), "queueOffset")).isZero();
        assertThat(number(await(later), "queueOffset")).isEqualTo(COUNT);
        assertThat(storeHost(await(batch))).isNotEqualTo(storeHost(earlier));
    }

    @Test
    void sends_that_arrive_during_a_transfer_do_not_overtake_the_waiting_batches() {
        var next = world.node(0).equals(leader) ? world.node(1) : world.node(0);
        var sends = new ArrayList<Integer>();
        world.settle();
        for (int i = 0; i < 4; i++) sends.add(world.postBatch(leader, line, "T", BODIES, _ -> ""));
        leader.lane().post(() -> leader.broker().transfer(ConsumerWorld.SHARD, next.machine.id(), _ -> {}));
        for (int passes = 0; passes < 8; passes++)
            afterPasses(passes, () -> sends.add(world.postSend(leader, line, "T", 0, "later", "")));
        world.settle();

        assertThat(sends.stream()
                        .map(send -> number(await(send), "queueOffset"))
                        .toList())
                .hasSize(12)
                .isSorted();
    }

    /// Otherwise a busy topic would never catch up, and each of its sends would be written alone.
    @Test
    void the_sends_behind_a_large_batch_are_stored_together() {
        var other = new ArrayList<Integer>();
        leader.machine.stepTakes(ConsumerWorld.MILLI);
        world.postBatch(leader, line, "T", BODIES, _ -> "");
        for (int i = 0; i < 100; i++) world.postSend(leader, line, "T", 0, "later", "");
        afterPasses(10, () -> other.add(world.postSend(leader, line, "other", 0, "x", "")));
        world.settle();

        assertThat(line.answered()).hasSize(102).endsWith(other.getFirst());
    }

    private void afterPasses(int count, Runnable task) {
        leader.lane().post(count == 0 ? task : () -> leader.lane().yieldThen(() -> afterPasses(count - 1, task)));
    }

    @Test
    void a_leader_that_drains_sends_a_waiting_batch_away() {
        world.settle();
        int batch = world.postBatch(leader, line, "T", BODIES, _ -> "");
        leader.lane().post(() -> leader.broker().drain(() -> {}));

        assertThat(await(batch).code()).isIn(ResponseCode.GO_AWAY, ResponseCode.SUCCESS);
    }

    @Test
    void a_slave_without_a_master_rejects_a_large_batch() {
        var pair = ConsumerWorld.of(ReplicationMode.SYNC, 2);
        pair.createTopic("T", 1);
        pair.settle();
        pair.node(0).kill();
        pair.world.runFor(2 * SECOND);
        var client = pair.connect();

        int batch = pair.postBatch(pair.node(1), client, "T", BODIES, _ -> "");
        pair.world.runUntil(() -> client.answer(batch).isPresent(), SECOND);

        assertThat(client.answer(batch).orElseThrow().remark()).contains("promote a node");
    }

    private static String storeHost(Frame sent) {
        return String.valueOf(sent.fields().get("msgId")).substring(0, 16);
    }
}
