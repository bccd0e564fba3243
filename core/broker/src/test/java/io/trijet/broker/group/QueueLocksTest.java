// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.group;

import static io.trijet.broker.ConsumerWorld.SECOND;
import static io.trijet.broker.ConsumerWorld.SHARD;
import static io.trijet.broker.ConsumerWorld.messages;
import static io.trijet.broker.ConsumerWorld.pull;
import static io.trijet.broker.ConsumerWorld.text;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.broker.ClientLine;
import io.trijet.broker.ConsumerWorld;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.LockedQueues;
import io.trijet.protocol.body.MessageQueue;
import io.trijet.protocol.body.QueueLockRequest;
import io.trijet.protocol.json.Json;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class QueueLocksTest {
    private final ConsumerWorld world = ConsumerWorld.single();
    private final ClientLine line = world.connect();

    @BeforeEach
    void a_topic_and_a_group() {
        world.createTopic("T", 4);
        world.heartbeat(world.leader(), line, "c1", "g", "T", "*");
    }

    private List<Integer> lock(String client, int... queueIds) {
        var answer = ask(client, queueIds);
        assertThat(answer.code()).isEqualTo(ResponseCode.SUCCESS);
        return LockedQueues.fromJson(Json.read(answer.body())).queues().stream()
                .map(MessageQueue::queueId)
                .toList();
    }

    private void unlock(String client, int... queueIds) {
        world.ask(
                world.leader(),
                world.connect(),
                RequestCode.UNLOCK_BATCH_MQ,
                Fields.NONE,
                request(client, queueIds).encode());
    }

    private static QueueLockRequest request(String client, int... queueIds) {
        var queues = Arrays.stream(queueIds)
                .mapToObj(id -> new MessageQueue("T", SHARD, id))
                .toList();
        return new QueueLockRequest("g", client, queues);
    }

    @Test
    void a_queue_has_one_owner_until_that_owner_unlocks_it() {
        assertThat(lock("c1", 0, 1)).containsExactly(0, 1);
        assertThat(lock("c2", 0, 1, 2)).containsExactly(2);
        assertThat(lock("c1", 0, 1)).containsExactly(0, 1);

        unlock("c2", 0);
        assertThat(lock("c2", 0)).as("only the owner can give it back").isEmpty();
        unlock("c1", 0);
        assertThat(lock("c2", 0)).containsExactly(0);
    }

    @Test
    void a_lock_request_is_deduplicated_and_limited_in_queues_and_client_id_length() {
        var ids = new int[QueueLocks.MAX_AT_ONCE];
        assertThat(lock("c1", ids)).containsExactly(0);

        var tooMany = ask("c1", Arrays.copyOf(ids, ids.length + 1));
        var longId = ask("c".repeat(256), 0);

        assertThat(tooMany.code()).isEqualTo(ResponseCode.INVALID_PARAMETER);
        assertThat(tooMany.remark()).contains("1025 queues", "at most 1024");
        assertThat(longId.remark()).contains("256 characters", "at most 255");
        unlock("c1", 0);
        assertThat(lock("c".repeat(255), 0)).containsExactly(0);
    }

    private Frame ask(String client, int... queueIds) {
        return world.ask(
                world.leader(),
                world.connect(),
                RequestCode.LOCK_BATCH_MQ,
                Fields.NONE,
                request(client, queueIds).encode());
    }

    @Test
    void a_retry_sent_while_its_group_holds_a_queue_lock_becomes_a_dead_letter() {
        lock("c1", 0);
        world.send("%RETRY%g", 0, "given up", "DELAY\u00011\u0002RETRY_TOPIC\u0001T\u0002");
        world.world.runFor(61 * SECOND);
        world.send("%RETRY%g", 0, "again", "DELAY\u00011\u0002RETRY_TOPIC\u0001T\u0002");
        world.world.runFor(2 * SECOND);

        assertThat(first("%DLQ%g")).isEqualTo("given up");
        assertThat(first("%RETRY%g")).isEqualTo("again");
    }

    private String first(String topic) {
        var answer = world.ask(
                world.leader(), world.connect(), RequestCode.PULL_MESSAGE, pull("tools", topic, 0, 0, 4, 0, "*", 0));
        assertThat(answer.code()).as(answer.toString()).isEqualTo(ResponseCode.SUCCESS);
        return text(messages(answer).getFirst());
    }

    @Test
    void an_owner_that_stops_renewing_loses_its_lock_after_a_minute() {
        lock("c1", 0);
        world.world.runFor(40 * SECOND);
        lock("c1", 0);
        world.world.runFor(59 * SECOND);
        assertThat(lock("c2", 0)).isEmpty();
        world.world.runFor(2 * SECOND);
        assertThat(lock("c2", 0)).containsExactly(0);
        assertThat(lock("c1", 0)).isEmpty();
    }

    @Test
    void an_owner_keeps_its_queue_over_a_restart_for_a_full_minute() {
        lock("c1", 0);
        world.world.runFor(50 * SECOND);
        world.leader().cutPower();
        world.node(0).start();
        world.settle();
        world.heartbeat(world.leader(), world.connect(), "c1", "g", "T", "*");

        world.world.runFor(50 * SECOND);
        assertThat(lock("c2", 0)).isEmpty();
        world.world.runFor(11 * SECOND);
        assertThat(lock("c2", 0)).containsExactly(0);
    }

    @Test
    void abandoned_locks_are_deleted_and_renewed_ones_stay() {
        world.createTopic("T", 1024);
        world.createTopic("U", 1);
        world.heartbeat(world.leader(), line, "crashed", "h", "U", "*");
        var last = List.of(new MessageQueue("U", SHARD, 0));
        for (var group : List.of("g", "h")) {
            var body = new QueueLockRequest(group, "crashed", last).encode();
            world.ask(world.leader(), line, RequestCode.LOCK_BATCH_MQ, Fields.NONE, body);
        }
        for (int i = 0; i < 7; i++) {
            lock("c1", IntStream.range(0, 1024).toArray());
            world.world.runFor(50 * SECOND);
        }
        world.leader().cutPower();
        world.node(0).start();
        world.settle();
        world.world.runFor(5 * SECOND);

        assertThat(lock("c2", 0, 1023)).isEmpty();
        for (var group : List.of("g", "h")) {
            var body = new QueueLockRequest(group, "c2", last).encode();
            var answer = world.ask(world.leader(), world.connect(), RequestCode.LOCK_BATCH_MQ, Fields.NONE, body);
            assertThat(LockedQueues.fromJson(Json.read(answer.body())).queues()).isEqualTo(last);
        }
    }

    @Test
    void abandoned_locks_do_not_turn_retries_into_dead_letters_after_a_restart() {
        lock("crashed", 0);
        world.world.runFor(310 * SECOND);
        world.leader().cutPower();
        world.node(0).start();
        world.settle();

        world.send("%RETRY%g", 0, "again", "DELAY\u00011\u0002RETRY_TOPIC\u0001T\u0002");
        world.world.runFor(2 * SECOND);

        assertThat(first("%RETRY%g")).isEqualTo("again");
    }

    @Test
    void queues_that_do_not_exist_are_not_locked() {
        assertThat(lock("c1", 3, 4, -1)).containsExactly(3);
        var elsewhere = new QueueLockRequest("g", "c1", List.of(new MessageQueue("T", "broker-z", 0)));
        var answer = world.ask(world.leader(), line, RequestCode.LOCK_BATCH_MQ, Fields.NONE, elsewhere.encode());
        assertThat(LockedQueues.fromJson(Json.read(answer.body())).queues()).isEmpty();
    }

    @Test
    void a_lock_request_for_an_unknown_group_is_rejected() {
        var unknown = new QueueLockRequest("unknown", "c1", List.of(new MessageQueue("T", SHARD, 0)));
        var answer = world.ask(world.leader(), line, RequestCode.LOCK_BATCH_MQ, Fields.NONE, unknown.encode());
        assertThat(answer.code()).isEqualTo(ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST);
    }

    /// The renewal times are purged when there are more than `LockRenewals.MIN_KEPT`.
    @Test
    void owners_keep_their_queues_when_over_a_thousand_are_locked() {
        world.createTopic("T", LockRenewals.MIN_KEPT.standard());
        world.createTopic("U", 1);
        world.world.runFor(70 * ConsumerWorld.SECOND);
        for (int from = 0; from < LockRenewals.MIN_KEPT.standard(); from += 256)
            assertThat(lock("c1", IntStream.range(from, from + 256).toArray())).hasSize(256);
        var more = new QueueLockRequest("g", "c1", List.of(new MessageQueue("U", SHARD, 0)));

        world.ask(world.leader(), line, RequestCode.LOCK_BATCH_MQ, Fields.NONE, more.encode());

        assertThat(lock("c2", 0, 1, 2)).isEmpty();
    }
}
