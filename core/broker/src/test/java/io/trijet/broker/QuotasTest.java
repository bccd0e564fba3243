// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker;

import static io.trijet.broker.ConsumerWorld.MILLI;
import static io.trijet.broker.ConsumerWorld.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.broker.ConsumerWorld.Node;
import io.trijet.cluster.BrokerMetric;
import io.trijet.dispatch.quota.QuotaViolations;
import io.trijet.environment.MemoryShare;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.PullSysFlag;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.RequestSignature;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.SettingsChange;
import io.trijet.protocol.body.Subscription;
import io.trijet.protocol.message.MessageProperties;
import io.trijet.protocol.name.QuotaKind;
import io.trijet.protocol.name.SettingScope;
import io.trijet.replication.ReplicationMode;
import io.trijet.world.LinkQuality;
import java.lang.foreign.Arena;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Quotas of users, clients and topics, in virtual time.
final class QuotasTest {
    private static final String TOPIC = "T";
    private static final String ANN = "user:ann";
    private static final int LARGE_BYTES = 8000;

    private final ConsumerWorld world = ConsumerWorld.of(ReplicationMode.RAFT, 3);

    QuotasTest() {
        world.settle();
        world.createTopic(TOPIC, 4);
    }

    private void set(String scope, Map<String, String> quotas) {
        change(scope, new SettingsChange(new TreeMap<>(quotas), List.of()));
    }

    private void change(String scope, SettingsChange change) {
        var answer = world.ask(
                world.leader(),
                world.connect(),
                RequestCode.CHANGE_SETTINGS,
                Fields.of("scope", scope),
                change.encode());
        assertThat(answer.code()).as(answer.remark()).isZero();
        // Until the other nodes know it, too.
        world.world.runFor(SECOND);
    }

    private static Fields as(String user, Fields fields) {
        return Fields.builder()
                .addAll(fields)
                .add(RequestSignature.ACCESS_KEY, user)
                .build();
    }

    /// A producer that sends the next message with the answer to the one before, or has several on their way.
    private final class Producer {
        private final ClientLine line = world.connect();
        private final String user;
        private final String body;
        private final List<Integer> waiting = new ArrayList<>();
        private final List<Long> latencies = new ArrayList<>();
        private final Map<Integer, Long> sentNanos = new TreeMap<>();
        private int stored;
        private int rejected;

        Producer(String user, int bytes) {
            this.user = user;
            body = "x".repeat(bytes);
        }

        int post(Node node) {
            var fields = as(user, TestClient.sendFields(TOPIC, 0, MessageProperties.NONE));
            int number = world.post(node, line, RequestCode.SEND_MESSAGE_V2, fields, ConsumerWorld.bytes(body));
            waiting.add(number);
            sentNanos.put(number, world.world.nanos());
            return number;
        }

        void takeAnswers() {
            waiting.removeIf(number -> {
                var answer = line.answer(number);
                answer.ifPresent(known -> {
                    if (known.code() == ResponseCode.SUCCESS) stored++;
                    else rejected++;
                    latencies.add(line.answeredNanos(number) - sentNanos.getOrDefault(number, 0L));
                });
                return answer.isPresent();
            });
        }

        /// Keeps so many on their way.
        void keepBusy(Node node, int count) {
            takeAnswers();
            while (waiting.size() < count) post(node);
        }

        long slowestButOnePercent() {
            return latencies.stream()
                    .sorted()
                    .skip(latencies.size() * 99L / 100)
                    .findFirst()
                    .orElseThrow();
        }
    }

    /// How long a message of bob takes, who sends one every 7 ms, while ann sends as much as she can.
    /// Her quota lets one through every 40 ms: a pace that divides that would meet hers always, or never.
    private long latencyBeside(int sendsOfAnn) {
        var node = world.leader();
        var ann = new Producer("ann", LARGE_BYTES);
        var bob = new Producer("bob", 100);
        // What ann may send at once has passed.
        for (int millis = 0; millis < 2500; millis++) {
            ann.keepBusy(node, sendsOfAnn);
            if (millis >= 1500 && millis % 7 == 0) bob.post(node);
            world.world.runFor(MILLI);
            bob.takeAnswers();
        }
        assertThat(bob.rejected).isZero();
        return bob.slowestButOnePercent();
    }

    @Test
    void a_runaway_producer_does_not_cost_another_its_latency() {
        world.network.quality(LinkQuality.PERFECT.withBandwidth(5_000_000));
        long alone = latencyBeside(0);
        long crowded = latencyBeside(16);
        set(ANN, Map.of(QuotaKind.BYTES_IN.key(), "200KB/s"));
        long protectedByQuota = latencyBeside(16);

        assertThat(crowded).isGreaterThan(10 * alone);
        // His message may still wait while one of hers is on the link.
        assertThat(protectedByQuota).isLessThan(4 * alone + LARGE_BYTES * 1000L * MILLI / 5_000_000);
    }

    @Test
    void a_synchronous_producer_is_slowed_to_its_quota_without_rejections() {
        set(ANN, Map.of(QuotaKind.MESSAGES_IN.key(), "100/s"));
        var ann = new Producer("ann", 10);
        for (int millis = 0; millis < 10_000; millis++) {
            ann.keepBusy(world.leader(), 1);
            world.world.runFor(MILLI);
        }
        assertThat(ann.rejected).isZero();
        // A second's amount comes at once.
        assertThat(ann.stored).isBetween(1080, 1101);
        assertThat(ann.slowestButOnePercent()).isBetween(8 * MILLI, 12 * MILLI);
    }

    @Test
    void throttled_sends_leave_nothing_behind_on_their_connection() {
        set(ANN, Map.of(QuotaKind.MESSAGES_IN.key(), "10/s"));
        for (var user : List.of("bob", "ann")) {
            var line = world.connect();
            for (int i = 0; i < 20; i++) assertThat(sendAs(user, line)).isZero();
            int before = line.closeListenerCount();

            for (int i = 0; i < 20; i++) assertThat(sendAs(user, line)).isZero();

            assertThat(line.closeListenerCount()).as(user).isEqualTo(before);
        }
        assertThat(world.leader().count(BrokerMetric.REQUESTS_SLOWED_BY_QUOTA)).isGreaterThan(20);
    }

    @Test
    void delayed_rejections_keep_a_bounded_amount_of_message_properties() {
        set(ANN, Map.of(QuotaKind.MESSAGES_IN.key(), "1/s"));

        assertThat(delayedOfThousandSends(10)).isGreaterThan(990);
        assertThat(delayedOfThousandSends(30_000) * 30_000).isBetween(1L << 20, 16L << 20);
    }

    private long delayedOfThousandSends(int propertyBytes) {
        var line = world.connect();
        var fields = as("ann", TestClient.sendFields(TOPIC, 0, MessageProperties.of("p", "x".repeat(propertyBytes))));
        var numbers = new ArrayList<Integer>();
        for (int i = 0; i < 1000; i++)
            numbers.add(
                    world.post(world.leader(), line, RequestCode.SEND_MESSAGE_V2, fields, ConsumerWorld.bytes("m")));
        world.world.runFor(100 * MILLI);
        long delayed =
                numbers.stream().filter(number -> line.answer(number).isEmpty()).count();
        world.world.runFor(2 * SECOND);
        assertThat(numbers).allMatch(number -> line.answer(number).isPresent());
        return delayed;
    }

    @Test
    void sends_far_above_the_quota_are_rejected_with_its_name_and_counted() {
        set("user:*", Map.of(QuotaKind.MESSAGES_IN.key(), "10/s"));
        set("user:bob", Map.of(QuotaKind.MESSAGES_IN.key(), "unlimited"));
        var ann = new Producer("ann", 10);
        var numbers = new ArrayList<Integer>();
        for (int i = 0; i < 30; i++) numbers.add(ann.post(world.leader()));
        world.world.runFor(2 * SECOND);
        ann.takeAnswers();

        // One second's amount at once, one held back, and the one with which that is more than a second.
        assertThat(ann.stored).isEqualTo(21);
        assertThat(ann.rejected).isEqualTo(9);
        var rejection = ann.line.answer(numbers.getLast()).orElseThrow();
        assertThat(rejection.code()).isEqualTo(ResponseCode.SYSTEM_BUSY);
        assertThat(rejection.remark()).contains("user:ann", "quota-in = 10/s", "broker-a");
        assertThat(world.leader().broker().quotaViolations())
                .containsExactly(
                        new QuotaViolations.Total(SettingScope.parse(ANN).orElseThrow(), QuotaKind.MESSAGES_IN, 11, 9));
        assertThat(world.leader().count(BrokerMetric.REQUESTS_REFUSED_BY_QUOTA)).isEqualTo(9);

        var bob = new Producer("bob", 10);
        for (int i = 0; i < 100; i++) bob.post(world.leader());
        world.world.runFor(100 * MILLI);
        bob.takeAnswers();
        assertThat(bob.stored).isEqualTo(100);
    }

    @Test
    void removing_a_quota_releases_throttled_requests() {
        set(ANN, Map.of(QuotaKind.MESSAGES_IN.key(), "1/s"));
        var ann = new Producer("ann", 10);
        ann.post(world.leader());
        int held = ann.post(world.leader());
        world.world.runFor(100 * MILLI);
        assertThat(ann.line.answer(held)).isEmpty();

        var operator = world.connect();
        var removal = new SettingsChange(new TreeMap<>(), List.of(QuotaKind.MESSAGES_IN.key()));
        world.ask(world.leader(), operator, RequestCode.CHANGE_SETTINGS, Fields.of("scope", ANN), removal.encode());
        world.world.runFor(100 * MILLI);

        assertThat(ann.line.answer(held)).isPresent();
    }

    @Test
    void a_request_that_is_forwarded_counts_once() {
        set(ANN, Map.of(QuotaKind.MESSAGES_IN.key(), "10/s"));
        var leader = world.leader();
        var other = world.node(leader == world.node(0) ? 1 : 0);
        var ann = new Producer("ann", 10);
        for (int i = 0; i < 11; i++) ann.post(other);
        world.world.runFor(50 * MILLI);
        ann.takeAnswers();

        assertThat(ann.stored).isEqualTo(10);
        assertThat(other.broker().quotaViolations()).hasSize(1);
        assertThat(leader.broker().quotaViolations()).isEmpty();
    }

    @Test
    void a_draining_node_completes_its_throttled_requests() {
        set(ANN, Map.of(QuotaKind.MESSAGES_IN.key(), "1/s"));
        var ann = new Producer("ann", 10);
        var node = world.leader();
        ann.post(node);
        int held = ann.post(node);
        world.world.runFor(100 * MILLI);
        assertThat(ann.line.answer(held)).isEmpty();

        node.broker().drain(() -> {});
        world.world.runFor(100 * MILLI);

        assertThat(ann.line.answer(held).map(Frame::code)).hasValue(ResponseCode.SUCCESS);
    }

    @Test
    void a_consumer_above_its_quota_gets_its_next_messages_later() {
        for (int i = 0; i < 100; i++) world.send(TOPIC, 0, "m" + i);
        var consumer = world.connect();
        world.heartbeat(world.leader(), consumer, "c1", "g", TOPIC, "*");
        set("client:c1", Map.of(QuotaKind.MESSAGES_OUT.key(), "32/s"));
        var got = new ArrayList<Long>();
        long began = world.world.nanos();
        for (long next = 0; next < 96; ) {
            var pull = ConsumerWorld.pull("g", TOPIC, 0, next);
            var answer = world.ask(world.leader(), consumer, RequestCode.PULL_MESSAGE, pull);
            assertThat(answer.code()).as(answer.remark()).isZero();
            next = ConsumerWorld.number(answer, "nextBeginOffset");
            got.add((world.world.nanos() - began) / SECOND);
        }
        assertThat(got).containsExactly(0L, 0L, 1L);
    }

    /// Official clients send no body with a pop. The follower reads it when it forwards the request.
    @Test
    void a_pop_that_was_held_back_does_not_read_its_freed_frame() {
        for (int i = 0; i < 3; i++) world.send(TOPIC, 0, "m" + i);
        var follower = world.node(world.leader() == world.node(0) ? 1 : 0);
        var consumer = world.connect();
        world.heartbeat(follower, consumer, "c1", "g", TOPIC, "*");
        set("client:c1", Map.of(QuotaKind.MESSAGES_OUT.key(), "2/s"));
        world.ask(follower, consumer, RequestCode.PULL_MESSAGE, ConsumerWorld.pull("g", TOPIC, 0, 0));
        var pop = Fields.builder()
                .addAll(Fields.of("consumerGroup", "g", "topic", TOPIC, "queueId", "0", "maxMsgNums", "1"))
                .addAll(Fields.of("invisibleTime", "60000", "pollTime", "0", "initMode", "0"))
                .build();
        int held;
        try (var socketBuffer = Arena.ofConfined()) {
            held = world.post(follower, consumer, RequestCode.POP_MESSAGE, pop, socketBuffer.allocate(100));
            world.world.runFor(100 * MILLI);
        }
        assertThat(consumer.answer(held)).isEmpty();

        world.world.runFor(2 * SECOND);

        assertThat(consumer.answer(held).map(Frame::code)).hasValue(ResponseCode.SUCCESS);
    }

    @Test
    void pops_that_are_held_back_count_with_their_decoded_tags() {
        for (int i = 0; i < 3; i++) world.send(TOPIC, 0, "m" + i);
        var consumer = world.connect();
        world.heartbeat(world.leader(), consumer, "c1", "g", TOPIC, "*");
        set("client:c1", Map.of(QuotaKind.MESSAGES_OUT.key(), "2/s"));
        world.ask(world.leader(), consumer, RequestCode.PULL_MESSAGE, ConsumerWorld.pull("g", TOPIC, 0, 0));
        var tags = IntStream.range(0, 10_000).mapToObj(Integer::toString).collect(Collectors.joining("||"));
        var pop = Fields.builder()
                .addAll(Fields.of("consumerGroup", "g", "topic", TOPIC, "queueId", "0", "maxMsgNums", "1"))
                .addAll(Fields.of("invisibleTime", "60000", "pollTime", "0", "exp", tags))
                .build();

        var pops = IntStream.range(0, 40)
                .mapToObj(_ -> world.post(world.leader(), consumer, RequestCode.POP_MESSAGE, pop))
                .toList();
        world.world.runFor(100 * MILLI);

        long heldCount =
                pops.stream().filter(one -> consumer.answer(one).isEmpty()).count();
        assertThat(heldCount * Subscription.ofTags(TOPIC, tags, 0).roughBytes()).isBetween(1L, 16L << 20);
    }

    @Test
    void a_pull_that_was_held_back_does_not_undo_the_progress_that_overtook_it() {
        for (int i = 0; i < 100; i++) world.send(TOPIC, 0, "m" + i);
        var consumer = world.connect();
        var leader = world.leader();
        world.heartbeat(leader, consumer, "c1", "g", TOPIC, "*");
        set("client:c1", Map.of(QuotaKind.MESSAGES_OUT.key(), "32/s"));
        world.ask(leader, consumer, RequestCode.PULL_MESSAGE, ConsumerWorld.pull("g", TOPIC, 0, 0));
        world.ask(leader, consumer, RequestCode.PULL_MESSAGE, ConsumerWorld.pull("g", TOPIC, 0, 32));
        int commits = PullSysFlag.COMMIT_OFFSET | PullSysFlag.SUSPEND;
        var pull = ConsumerWorld.pull("g", TOPIC, 0, 64, commits, 15_000, null, 1);
        int held = world.post(leader, consumer, RequestCode.PULL_MESSAGE, pull);
        var progress = Fields.of("consumerGroup", "g", "topic", TOPIC, "queueId", "0", "commitOffset", "70");
        assertThat(world.ask(leader, consumer, RequestCode.UPDATE_CONSUMER_OFFSET, progress)
                        .code())
                .isZero();
        assertThat(consumer.answer(held)).isEmpty();

        world.world.runFor(2 * SECOND);

        assertThat(consumer.answer(held).map(Frame::code)).hasValue(ResponseCode.SUCCESS);
        var reported = world.ask(leader, consumer, RequestCode.QUERY_CONSUMER_OFFSET, progress);
        assertThat(reported.fields().get("offset")).isEqualTo("70");
    }

    @Test
    void empty_pulls_in_a_loop_are_throttled_too() {
        set("topic:*", Map.of(QuotaKind.MESSAGES_OUT.key(), "10/s"));
        var consumer = world.connect();
        world.heartbeat(world.leader(), consumer, "c1", "g", TOPIC, "*");
        var pull = ConsumerWorld.pull("g", TOPIC, 0, 0, 0, 0, null, 1);
        long began = world.world.nanos();
        for (int i = 0; i < 30; i++)
            assertThat(world.ask(world.leader(), consumer, RequestCode.PULL_MESSAGE, pull)
                            .code())
                    .isEqualTo(ResponseCode.PULL_NOT_FOUND);
        assertThat(world.world.nanos() - began).isBetween(1900 * MILLI, 2100 * MILLI);
    }

    @Test
    void one_connection_more_than_a_user_may_have_is_refused() {
        set(ANN, Map.of(QuotaKind.CONNECTIONS.key(), "1"));
        var first = new Producer("ann", 10);
        var second = new Producer("ann", 10);
        first.post(world.leader());
        int rejected = second.post(world.leader());
        world.world.runFor(SECOND);
        assertThat(second.line.answer(rejected).orElseThrow().remark())
                .contains("user:ann", "quota-connections = 1", "this node");

        first.line.hangUp();
        world.world.runFor(SECOND);
        second.takeAnswers();
        second.post(world.leader());
        world.world.runFor(SECOND);
        second.takeAnswers();
        assertThat(second.stored).isOne();
    }

    @Test
    void a_closed_connection_no_longer_counts_for_any_of_its_users() {
        set("user:*", Map.of(QuotaKind.CONNECTIONS.key(), "1"));
        var line = world.connect();
        assertThat(sendAs("ann", line)).isZero();

        for (int i = 0; i < 40; i++) assertThat(sendAs("user" + i, line)).isZero();

        line.hangUp();
        world.world.runFor(SECOND);
        for (var user : List.of("ann", "user39"))
            assertThat(sendAs(user, world.connect())).isZero();
    }

    private int sendAs(String user, ClientLine line) {
        var fields = as(user, TestClient.sendFields(TOPIC, 0, MessageProperties.NONE));
        return world.ask(world.leader(), line, RequestCode.SEND_MESSAGE_V2, fields, ConsumerWorld.bytes("m"))
                .code();
    }

    @Test
    void the_consumers_of_a_group_share_its_quota_and_slow_no_other_group() {
        for (int i = 0; i < 100; i++) world.send(TOPIC, 0, "m" + i);
        set("group:g", Map.of(QuotaKind.MESSAGES_OUT.key(), "32/s"));

        var seconds = new ArrayList<Long>();
        long began = world.world.nanos();
        for (var group : List.of("other", "other", "other", "g", "g", "g")) {
            var consumer = world.connect();
            world.heartbeat(world.leader(), consumer, "c" + seconds.size(), group, TOPIC, "*");
            assertThat(world.ask(
                                    world.leader(),
                                    consumer,
                                    RequestCode.PULL_MESSAGE,
                                    ConsumerWorld.pull(group, TOPIC, 0, 0))
                            .code())
                    .isZero();
            seconds.add((world.world.nanos() - began) / SECOND);
        }

        assertThat(seconds).containsExactly(0L, 0L, 0L, 0L, 0L, 1L);
    }

    @Test
    void a_group_has_no_quota_for_sends() {
        var change = new SettingsChange(new TreeMap<>(Map.of(QuotaKind.MESSAGES_IN.key(), "5/s")), List.of());

        var answer = world.ask(
                world.leader(),
                world.connect(),
                RequestCode.CHANGE_SETTINGS,
                Fields.of("scope", "group:g"),
                change.encode());

        assertThat(answer.remark()).contains("a consumer group does not send messages");
    }

    @Test
    void a_large_response_counts_and_a_consumer_that_would_wait_too_long_is_rejected() {
        for (int i = 0; i < 4; i++) world.send(TOPIC, 0, "x".repeat(LARGE_BYTES));
        var consumer = world.connect();
        world.heartbeat(world.leader(), consumer, "c1", "g", TOPIC, "*");
        set("group:g", Map.of(QuotaKind.BYTES_OUT.key(), "2KB/s"));
        var pull = ConsumerWorld.pull("g", TOPIC, 0, 0);
        assertThat(ConsumerWorld.bodies(world.ask(world.leader(), consumer, RequestCode.PULL_MESSAGE, pull)))
                .hasSize(4);

        var rejection = world.ask(world.leader(), consumer, RequestCode.PULL_MESSAGE, pull);
        assertThat(rejection.code()).isEqualTo(ResponseCode.SYSTEM_BUSY);
        assertThat(rejection.remark()).contains("group:g", QuotaKind.BYTES_OUT.key());
        world.world.runFor(12 * SECOND);
        assertThat(world.ask(world.leader(), consumer, RequestCode.PULL_MESSAGE, pull)
                        .code())
                .isZero();
    }

    @Test
    void long_polls_under_a_quota_are_woken_by_a_message_and_dropped_with_their_connection() {
        var consumer = world.connect();
        world.heartbeat(world.leader(), consumer, "c1", "g", TOPIC, "*");
        set("group:g", Map.of(QuotaKind.MESSAGES_OUT.key(), "100/s"));
        var memory = world.leader().machine().environment().memory();
        int woken =
                world.post(world.leader(), consumer, RequestCode.PULL_MESSAGE, ConsumerWorld.pull("g", TOPIC, 0, 0));
        world.post(world.leader(), consumer, RequestCode.PULL_MESSAGE, ConsumerWorld.pull("g", TOPIC, 1, 0));
        world.send(TOPIC, 0, "news");
        world.settle();
        assertThat(consumer.answer(woken).map(ConsumerWorld::bodies)).hasValue(List.of("news"));
        assertThat(memory.usedBytes(MemoryShare.POLLS)).isPositive();

        consumer.hangUp();
        world.settle();
        assertThat(memory.usedBytes(MemoryShare.POLLS)).isZero();
    }

    @Test
    void a_throttled_send_whose_outcome_is_unknown_closes_the_connection() {
        set(ANN, Map.of(QuotaKind.MESSAGES_IN.key(), "1/s"));
        var leader = world.leader();
        var follower = world.node(leader == world.node(0) ? 1 : 0);
        var ann = new Producer("ann", 10);
        ann.post(follower);
        world.world.runFor(100 * MILLI);
        int throttled = ann.post(follower);
        assertThat(world.world.runUntil(() -> follower.count(BrokerMetric.REQUESTS_SLOWED_BY_QUOTA) == 1, SECOND))
                .isTrue();
        world.world.runFor(1);
        leader.kill();
        world.world.runFor(5 * SECOND);

        assertThat(ann.line.answer(throttled)).isEmpty();
        assertThat(ann.line.closedBecause()).isNotEmpty();
    }
}
