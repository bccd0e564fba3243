// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker;

import static io.trijet.broker.ConsumerWorld.SECOND;
import static io.trijet.broker.ConsumerWorld.SHARD;
import static io.trijet.broker.ConsumerWorld.bodies;
import static io.trijet.broker.ConsumerWorld.number;
import static io.trijet.broker.ConsumerWorld.pull;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.broker.ConsumerWorld.Node;
import io.trijet.cluster.BrokerMetric;
import io.trijet.cluster.config.Limit;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.LockedQueues;
import io.trijet.protocol.body.MessageQueue;
import io.trijet.protocol.body.QueueLockRequest;
import io.trijet.protocol.json.Json;
import io.trijet.replication.PromoteOutcome;
import io.trijet.replication.ReplicationMode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Failover as consumers see it: nothing is lost, nothing is answered wrongly.
final class ConsumingFailoverTest {
    private ConsumerWorld world = ConsumerWorld.of(ReplicationMode.SYNC, 3);

    private ClientLine consumerAt(Node node) {
        var line = world.connect();
        assertThat(world.heartbeat(node, line, "c1", "g", "T", "*").code()).isZero();
        return line;
    }

    private Frame committed(Node node, int queueId) {
        return world.ask(
                node,
                world.connect(),
                RequestCode.QUERY_CONSUMER_OFFSET,
                Fields.of("consumerGroup", "g", "topic", "T", "queueId", "" + queueId));
    }

    private void commit(Node node, int queueId, long offset) {
        var answer = world.ask(
                node,
                world.connect(),
                RequestCode.UPDATE_CONSUMER_OFFSET,
                Fields.of("consumerGroup", "g", "topic", "T", "queueId", "" + queueId, "commitOffset", "" + offset));
        assertThat(answer.code()).isZero();
    }

    private void promote(Node node) {
        promote(node, false);
    }

    private void promote(Node node, boolean acceptDataLoss) {
        var outcomes = new ArrayList<PromoteOutcome>();
        node.broker().promote(SHARD, acceptDataLoss, outcomes::add);
        world.world.runUntil(() -> !outcomes.isEmpty(), 30 * SECOND);
        assertThat(outcomes).singleElement().isInstanceOf(PromoteOutcome.Promoted.class);
        world.settle();
    }

    @Test
    void a_follower_serves_committed_messages_while_the_leader_is_down() {
        world.createTopic("T", 4);
        consumerAt(world.leader());
        for (int i = 0; i < 3; i++) world.send("T", 1, "m" + i);
        commit(world.leader(), 1, 1);
        world.settle();
        world.node(0).kill();
        world.settle();
        var follower = world.node(1);
        var line = consumerAt(follower);

        assertThat(number(committed(follower, 1), "offset")).isEqualTo(1);
        var answer = world.ask(follower, line, RequestCode.PULL_MESSAGE, pull("g", "T", 1, 1));
        assertThat(bodies(answer)).containsExactly("m1", "m2");
        assertThat(number(answer, "suggestWhichBrokerId"))
                .as("its own id: there is no leader")
                .isEqualTo(2);
    }

    @Test
    void a_follower_without_a_leader_holds_a_pull_beyond_its_end_instead_of_correcting_it() {
        world.createTopic("T", 4);
        consumerAt(world.leader());
        world.send("T", 1, "m");
        world.settle();
        world.node(0).kill();
        world.settle();
        var follower = world.node(1);
        var line = consumerAt(follower);

        int ahead = world.post(follower, line, RequestCode.PULL_MESSAGE, pull("g", "T", 1, 1000));
        world.world.runFor(10 * SECOND);
        assertThat(line.answer(ahead)).isEmpty();
    }

    @Test
    void committed_offsets_survive_a_promotion() {
        world.createTopic("T", 4);
        consumerAt(world.leader());
        world.send("T", 1, "m");
        commit(world.leader(), 1, 1);
        world.settle();
        world.node(0).kill();
        world.settle();

        promote(world.node(1));

        assertThat(number(committed(world.node(1), 1), "offset")).isEqualTo(1);
    }

    @Test
    void a_group_that_never_consumed_reads_from_a_follower_while_the_leader_is_down() {
        world.createTopic("T", 4);
        world.send("T", 1, "m");
        world.settle();
        world.node(0).kill();
        world.settle();
        var line = consumerAt(world.node(1));

        assertThat(number(committed(world.node(1), 1), "offset")).isZero();
        var answer = world.ask(world.node(1), line, RequestCode.PULL_MESSAGE, pull("g", "T", 1, 0));
        assertThat(bodies(answer)).containsExactly("m");
    }

    @Test
    void offsets_committed_at_a_leaderless_follower_reach_the_leader_when_it_returns() {
        world.createTopic("T", 4);
        consumerAt(world.leader());
        for (int i = 0; i < 3; i++) for (int queue = 1; queue < 4; queue++) world.send("T", queue, "m" + i);
        commit(world.leader(), 1, 1);
        commit(world.leader(), 2, 1);
        world.settle();
        world.node(0).kill();
        world.settle();
        commit(world.node(1), 1, 3);
        commit(world.node(1), 2, 2);
        commit(world.node(1), 3, 3);

        world.node(0).start();
        world.world.runUntil(() -> world.node(0).leads(), 30 * SECOND);
        commit(world.node(0), 2, 3);
        world.world.runFor(5 * SECOND);

        assertThat(number(committed(world.node(0), 1), "offset")).isEqualTo(3);
        assertThat(number(committed(world.node(0), 2), "offset"))
                .as("the consumer went on at the leader")
                .isEqualTo(3);
        assertThat(number(committed(world.node(0), 3), "offset"))
                .as("of a group that was new")
                .isEqualTo(3);
    }

    @Test
    void offsets_committed_at_a_leaderless_follower_reach_another_node_that_is_promoted() {
        world.createTopic("T", 4);
        consumerAt(world.leader());
        for (int i = 0; i < 3; i++) world.send("T", 1, "m" + i);
        world.settle();
        world.node(0).kill();
        world.settle();
        commit(world.node(1), 1, 3);

        promote(world.node(2));
        world.world.runFor(5 * SECOND);

        assertThat(number(committed(world.node(2), 1), "offset")).isEqualTo(3);
    }

    /// Else the group would skip the messages that get these offsets now.
    @Test
    void an_offset_committed_at_a_leaderless_follower_is_dropped_if_the_next_leader_lacks_its_messages() {
        world = ConsumerWorld.of(ReplicationMode.ASYNC, 3);
        world.createTopic("T", 4);
        consumerAt(world.leader());
        world.send("T", 1, "m0");
        world.settle();
        world.node(2).kill();
        for (int i = 1; i < 4; i++) world.send("T", 1, "m" + i);
        world.settle();
        world.node(0).kill();
        world.node(2).start();
        world.settle();
        assertThat(bodies(world.ask(
                        world.node(1), consumerAt(world.node(1)), RequestCode.PULL_MESSAGE, pull("g", "T", 1, 0))))
                .hasSize(4);
        commit(world.node(1), 1, 4);

        world.network.isolate(world.node(1).machine.id());
        promote(world.node(2), true);
        for (int i = 1; i < 6; i++) world.send("T", 1, "new" + i);
        world.network.healAll();
        world.world.runFor(10 * SECOND);

        assertThat(number(committed(world.node(2), 1), "offset")).isZero();
    }

    @Test
    void offsets_committed_at_a_leaderless_follower_are_logged_when_it_is_promoted() {
        world.createTopic("T", 4);
        consumerAt(world.leader());
        for (int i = 0; i < 3; i++) world.send("T", 1, "m" + i);
        commit(world.leader(), 1, 1);
        world.settle();
        world.node(0).kill();
        world.settle();
        commit(world.node(1), 1, 3);
        assertThat(number(committed(world.node(1), 1), "offset")).isEqualTo(3);

        promote(world.node(1));
        assertThat(number(committed(world.node(1), 1), "offset")).isEqualTo(3);
        world.settle();
        world.node(1).cutPower();
        world.settle();

        assertThat(number(committed(world.node(2), 1), "offset")).isEqualTo(3);
    }

    @Test
    void an_offset_committed_at_a_leaderless_follower_does_not_lower_a_logged_offset() {
        world.createTopic("T", 4);
        consumerAt(world.leader());
        for (int i = 0; i < 3; i++) world.send("T", 1, "m" + i);
        commit(world.leader(), 1, 3);
        world.settle();
        world.node(0).kill();
        world.settle();
        commit(world.node(1), 1, 2);

        promote(world.node(1));

        assertThat(number(committed(world.node(1), 1), "offset")).isEqualTo(3);
    }

    @Test
    void offset_zero_of_a_new_group_at_a_leaderless_follower_is_logged_after_a_promotion() {
        world.createTopic("T", 4);
        consumerAt(world.leader());
        world.settle();
        world.node(0).kill();
        world.settle();
        commit(world.node(1), 1, 0);

        promote(world.node(1));

        assertThat(number(committed(world.node(1), 1), "offset")).isZero();
    }

    @Test
    void without_a_raft_leader_an_offset_commit_is_busy_and_an_offset_query_waits() {
        var elected = ConsumerWorld.of(ReplicationMode.RAFT, 3);
        elected.createTopic("T", 4);
        elected.heartbeat(elected.leader(), elected.connect(), "c1", "g", "T", "*");
        elected.send("T", 1, "m");
        elected.settle();
        for (int i = 0; i < 3; i++) elected.node(i).cutPower();
        elected.node(1).start();
        var line = elected.connect();
        var progress = Fields.of("consumerGroup", "g", "topic", "T", "queueId", "1", "commitOffset", "1");

        var rejected = elected.ask(elected.node(1), line, RequestCode.UPDATE_CONSUMER_OFFSET, progress);
        int asked = elected.post(elected.node(1), line, RequestCode.QUERY_CONSUMER_OFFSET, progress);
        elected.node(2).start();
        elected.settle();

        assertThat(rejected.code()).isEqualTo(ResponseCode.SYSTEM_BUSY);
        assertThat(line.answer(asked))
                .hasValueSatisfying(
                        reported -> assertThat(number(reported, "offset")).isZero());
    }

    @Test
    void a_queues_owner_keeps_it_for_a_minute_under_the_new_leader() {
        world.createTopic("T", 4);
        consumerAt(world.leader());
        assertThat(lock(world.leader(), "c1")).containsExactly(0);
        world.settle();
        world.node(0).kill();
        world.settle();
        promote(world.node(1));

        assertThat(lock(world.node(1), "c2")).isEmpty();
        assertThat(lock(world.node(1), "c1")).containsExactly(0);
        world.world.runFor(61 * SECOND);
        assertThat(lock(world.node(1), "c2")).containsExactly(0);
    }

    @Test
    void a_lock_that_cannot_be_replicated_is_denied_without_waiting_for_the_timeout() {
        world.createTopic("T", 4);
        consumerAt(world.leader());
        world.node(1).kill();
        world.node(2).kill();
        world.settle();
        long asked = world.world.nanos();

        assertThat(lock(world.node(0), "c1")).isEmpty();

        assertThat(world.world.nanos() - asked).isLessThan(SECOND);
        assertThat(world.node(0).count(BrokerMetric.LOCKS_UNSAFE)).isPositive();
    }

    private List<Integer> lock(Node node, String client) {
        var request = new QueueLockRequest("g", client, List.of(new MessageQueue("T", SHARD, 0)));
        var answer = world.ask(node, world.connect(), RequestCode.LOCK_BATCH_MQ, Fields.NONE, request.encode());
        assertThat(answer.code()).as(answer.toString()).isZero();
        return LockedQueues.fromJson(Json.read(answer.body())).queues().stream()
                .map(MessageQueue::queueId)
                .toList();
    }

    @Test
    void a_consumer_far_behind_is_sent_to_a_follower_in_sync_and_back_when_it_is_near_the_end() {
        var far = ConsumerWorld.of(ReplicationMode.SYNC, 3, limits -> limits.with(Limit.FOLLOWER_READ_BYTES, 20_000));
        far.createTopic("T", 4);
        var text = "x".repeat(1000);
        for (int i = 0; i < 60; i++) far.send("T", 0, text);
        far.settle();
        var atLeader = far.connect();
        far.heartbeat(far.leader(), atLeader, "c1", "g", "T", "*");
        var old = far.ask(far.leader(), atLeader, RequestCode.PULL_MESSAGE, pull("g", "T", 0, 0));
        long suggested = number(old, "suggestWhichBrokerId");
        assertThat(suggested).isIn(2L, 3L);

        var follower = far.node((int) suggested - 1);
        var atFollower = far.connect();
        far.heartbeat(follower, atFollower, "c1", "g", "T", "*");
        var middle = far.ask(follower, atFollower, RequestCode.PULL_MESSAGE, pull("g", "T", 0, 0));
        assertThat(number(middle, "suggestWhichBrokerId")).isEqualTo(suggested);
        var end = far.ask(follower, atFollower, RequestCode.PULL_MESSAGE, pull("g", "T", 0, 50));
        assertThat(number(end, "suggestWhichBrokerId")).isEqualTo(0);
        var young = far.ask(far.leader(), atLeader, RequestCode.PULL_MESSAGE, pull("g", "T", 0, 50));
        assertThat(number(young, "suggestWhichBrokerId")).isEqualTo(0);
    }

    /// The former leader's log stands still, and 0 still names it in the consumer's routes.
    @Test
    void a_long_poll_at_a_former_leader_is_redirected_to_the_new_leader_and_stays_there() {
        var elected = ConsumerWorld.of(ReplicationMode.RAFT, 3);
        elected.createTopic("T", 4);
        var former = elected.leader();
        var line = elected.connect();
        elected.heartbeat(former, line, "c1", "g", "T", "*");
        int waiting = elected.post(former, line, RequestCode.PULL_MESSAGE, pull("g", "T", 1, 0));
        elected.world.runFor(SECOND);
        former.machine()
                .disk()
                .faults()
                .stallUntil(elected.world.nanos() + Duration.ofSeconds(60).toNanos());
        // Something that the disk does not finish.
        elected.postSend(former, elected.connect(), "T", 0, "hangs", "");
        long lost = elected.world.nanos();
        elected.world.runUntil(() -> line.answer(waiting).isPresent(), 30 * SECOND);
        assertThat(elected.world.nanos() - lost).isLessThan(6 * SECOND);

        long suggested = number(line.answer(waiting).orElseThrow(), "suggestWhichBrokerId");
        assertThat(elected.node((int) suggested - 1)).isNotSameAs(former);
        elected.settle();

        var next = elected.leader();
        assertThat(next).isNotSameAs(former);
        var atNext = elected.connect();
        elected.heartbeat(next, atNext, "c1", "g", "T", "*");
        elected.send("T", 1, "m");
        var answer = elected.ask(next, atNext, RequestCode.PULL_MESSAGE, pull("g", "T", 1, 0));
        assertThat(bodies(answer)).containsExactly("m");
        assertThat(elected.node((int) number(answer, "suggestWhichBrokerId") - 1))
                .as("0 would lead an old route back")
                .isSameAs(next);
    }

    @Test
    void a_long_poll_at_a_follower_returns_once_the_follower_knows_the_message_is_committed() {
        world.createTopic("T", 4);
        consumerAt(world.leader());
        world.settle();
        var follower = world.node(2);
        var line = consumerAt(follower);
        int waiting = world.post(follower, line, RequestCode.PULL_MESSAGE, pull("g", "T", 1, 0));
        world.world.runFor(SECOND);

        world.send("T", 1, "m");
        world.world.runFor(SECOND);

        var answer = line.answer(waiting).orElseThrow();
        assertThat(bodies(answer)).containsExactly("m");
        assertThat(number(answer, "suggestWhichBrokerId")).isEqualTo(0);
    }

    @Test
    void damaged_bytes_are_never_served() {
        var single = ConsumerWorld.single();
        single.createTopic("T", 4);
        var line = single.connect();
        single.heartbeat(single.leader(), line, "c1", "g", "T", "*");
        for (var body : List.of("fine", "DAMAGE-ME", "after")) single.send("T", 1, body);
        single.settle();
        assertThat(single.node(0).rot("DAMAGE-ME")).isTrue();

        var before = single.ask(single.leader(), line, RequestCode.PULL_MESSAGE, pull("g", "T", 1, 0));
        assertThat(bodies(before)).containsExactly("fine");
        assertThat(number(before, "nextBeginOffset")).isEqualTo(1);
        var damaged = single.ask(single.leader(), line, RequestCode.PULL_MESSAGE, pull("g", "T", 1, 1));
        assertThat(damaged.code()).isEqualTo(ResponseCode.PULL_NOT_FOUND);
        assertThat(number(damaged, "nextBeginOffset")).isEqualTo(1);
        assertThat(single.node(0).count(BrokerMetric.DAMAGED_READS)).isPositive();
    }
}
