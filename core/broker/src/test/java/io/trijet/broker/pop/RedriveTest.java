// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.pop;

import static io.trijet.broker.ConsumerWorld.SECOND;
import static io.trijet.broker.ConsumerWorld.bodies;
import static io.trijet.broker.ConsumerWorld.messages;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.broker.ConsumerWorld;
import io.trijet.broker.retry.Redrive;
import io.trijet.cluster.config.Limit;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Permission;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.RequestEncoder;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.MessageModel;
import io.trijet.protocol.body.Subscription;
import io.trijet.protocol.message.MessageProperties;
import io.trijet.protocol.message.PropertyNames;
import io.trijet.protocol.message.StoredMessage;
import io.trijet.replication.ReplicationMode;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Dead letters that an operator returns to a group that pops.
final class RedriveTest {
    private static final String RETRIES = "%RETRY%g";

    private ConsumerWorld world = ConsumerWorld.of(ReplicationMode.RAFT, 3);
    private PoppingClient consumer = new PoppingClient(world, "g");

    RedriveTest() {
        world.createTopic("T", 2);
        world.createTopic("U", 1);
        consumer.configure("\"retryMaxTimes\":1");
    }

    /// Sends the messages and fails at both attempts.
    private void deadLetter(String topic, String... bodies) {
        for (var body : bodies) world.send(topic, 0, body);
        failTwice(topic, bodies);
    }

    private void failTwice(String topic, String... bodies) {
        for (int attempt = 0; attempt < 2; attempt++) {
            var popped = consumer.pop(consumer.request(topic));
            assertThat(bodies(popped)).containsExactly(bodies);
            assertThat(messages(popped).getFirst().reconsumeTimes()).isEqualTo(attempt);
            consumer.fail();
        }
        assertThat(consumer.popBodies(topic)).isEmpty();
        world.settle();
    }

    private List<StoredMessage> pull(String topic) {
        var pull = ConsumerWorld.pull("g", topic, 0, 0, 4, 0, "*", 1);
        return messages(world.ask(world.leader(), consumer.line(), RequestCode.PULL_MESSAGE, pull));
    }

    private void redrive(StoredMessage letter) {
        assertThat(redrive(letter, letter.physicalOffset())).isZero();
    }

    private static Fields fields(StoredMessage letter, long knownUntil) {
        var redrive = new Redrive("g", letter.offsetMessageId(), letter, knownUntil);
        return RequestEncoder.frame(redrive.content(), redrive.header()).fields();
    }

    private int redrive(StoredMessage letter, long knownUntil) {
        var fields = fields(letter, knownUntil);
        return world.ask(world.leader(), world.connect(), RequestCode.SEND_MESSAGE_V2, fields, letter.body())
                .code();
    }

    @Test
    void a_repeated_request_stores_one_copy_also_at_the_next_leader() {
        deadLetter("T", "a");
        var letter = pull("%DLQ%g").getFirst();
        redrive(letter);
        assertThat(redrive(letter, letter.physicalOffset())).isEqualTo(ResponseCode.ILLEGAL_OPERATION);
        world.leader().cutPower();
        world.settle();
        assertThat(redrive(letter, letter.physicalOffset())).isEqualTo(ResponseCode.ILLEGAL_OPERATION);

        var copies = pull(RETRIES);
        assertThat(copies).hasSize(1);
        assertThat(redrive(letter, copies.getFirst().physicalOffset()))
                .as("on purpose")
                .isZero();
    }

    @Test
    void two_requests_at_once_store_one_copy() {
        deadLetter("T", "a");
        var letter = pull("%DLQ%g").getFirst();
        var fields = fields(letter, letter.physicalOffset());
        for (int i = 0; i < 2; i++)
            world.post(world.leader(), world.connect(), RequestCode.SEND_MESSAGE_V2, fields, letter.body());
        world.settle();

        assertThat(pull(RETRIES)).hasSize(1);
    }

    @Test
    void an_earlier_copy_is_found_on_a_cold_disk() {
        deadLetter("T", "a");
        var letter = pull("%DLQ%g").getFirst();
        redrive(letter);
        world.settle();
        var cache = world.leader().machine().disk().pageCache();
        cache.coldReadTakes(ConsumerWorld.MILLI);
        cache.evictAll();
        assertThat(redrive(letter, letter.physicalOffset())).isEqualTo(ResponseCode.ILLEGAL_OPERATION);
    }

    private void redriveAll() {
        pull("%DLQ%g").forEach(this::redrive);
    }

    @Test
    void redriven_messages_reach_only_their_group_and_count_as_lag_until_acknowledged() {
        var other = new PoppingClient(world, "other");
        deadLetter("T", "a", "b");
        other.acknowledgeAll(other.pop(other.request("T")));
        redriveAll();
        assertThat(other.popBodies("T")).isEmpty();

        var popped = consumer.pop(consumer.request("T"));
        assertThat(bodies(popped)).containsExactly("a", "b");
        assertThat(messages(popped)).allMatch(message -> message.topic().equals("T"));
        assertThat(consumer.lag(RETRIES)).isEqualTo(2);
        consumer.acknowledgeAll(popped);
        consumer.acknowledgeAll(popped);
        assertThat(consumer.lag(RETRIES)).isZero();
        consumer.fail();
        assertThat(consumer.popBodies("T")).isEmpty();
    }

    @Test
    void a_redriven_message_gets_all_its_attempts_and_can_be_dead_lettered_again() {
        deadLetter("T", "a");
        redriveAll();
        failTwice("T", "a");
        var letters = pull("%DLQ%g");
        assertThat(letters).hasSize(2);
        assertThat(letters.getLast().properties().get(PropertyNames.DEAD_LETTER_ORIGIN_TOPIC))
                .hasValue("T");
        redrive(letters.getLast());
        assertThat(consumer.popBodies("T")).containsExactly("a");
    }

    @Test
    void a_redriven_message_is_popped_only_from_its_own_topic_also_after_a_failover() {
        deadLetter("U", "of U");
        deadLetter("T", "of T");
        redriveAll();
        var popped = consumer.pop(consumer.request("T"));
        assertThat(bodies(popped)).containsExactly("of T");
        consumer.acknowledgeAll(popped);
        assertThat(consumer.lag(RETRIES)).isOne();

        world.leader().cutPower();
        world.settle();
        assertThat(consumer.popBodies("T")).isEmpty();
        failTwice("U", "of U");
    }

    @Test
    void a_redriven_message_returns_to_the_consumed_topic_despite_its_retry_topic_property() {
        world.send("T", 0, "plain");
        world.send("T", 0, "forwarded", PropertyNames.RETRY_TOPIC + "\u0001U\u0002");
        failTwice("T", "plain", "forwarded");

        redriveAll();

        assertThat(consumer.popBodies("T")).containsExactly("plain", "forwarded");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 20, 1000})
    void full_properties_keep_no_message_from_being_dead_lettered(int freeBytes) {
        consumer.configure("\"retryMaxTimes\":1,\"consumeMessageOrderly\":true");
        world.send("U", 0, "sample", "p\u0001v\u0002");
        int usedBytes = pull("U").getFirst().properties().encodedBytes() - 1;
        var value = "v".repeat(MessageProperties.MAX_BYTES - usedBytes - freeBytes);
        world.send("T", 0, "full", "p\u0001" + value + "\u0002");

        failTwice("T", "full");

        world.send("T", 0, "next");
        assertThat(consumer.popBodies("T")).containsExactly("next");
        var properties = pull("%DLQ%g").getFirst().properties();
        assertThat(properties.get("p")).hasValue(value);
        assertThat(properties.contains(PropertyNames.RETRY_TOPIC)).isEqualTo(freeBytes > 0);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 10})
    void rejected_dead_letters_hold_up_no_retry_and_are_stored_later(int batchCount) {
        var readOnly = Fields.builder()
                .add("topic", "%DLQ%g")
                .add("defaultTopic", "TBW102")
                .add("readQueueNums", 1)
                .add("writeQueueNums", 1)
                .add("perm", Permission.READ)
                .add("topicFilterType", "SINGLE_TAG");
        assertThat(consumer.ask(RequestCode.UPDATE_AND_CREATE_TOPIC, readOnly).code())
                .isZero();
        for (int i = 0; i < 32 * batchCount; i++) world.send("U", 0, "poison");
        for (int attempt = 0; attempt < 2; attempt++) {
            for (int i = 0; i < batchCount; i++)
                assertThat(consumer.popBodies("U")).hasSize(32);
            consumer.fail();
        }
        world.send("U", 0, "good");
        assertThat(consumer.popBodies("U")).containsExactly("good");
        consumer.fail();

        var retried = consumer.pop(consumer.request("U"));

        assertThat(bodies(retried)).containsExactly("good");
        consumer.acknowledgeAll(retried);
        world.createTopic("%DLQ%g", 1);
        for (int i = 0; i < 6; i++) {
            consumer.fail();
            assertThat(consumer.popBodies("U")).isEmpty();
        }
        assertThat(consumer.lag("U")).isZero();
        assertThat(consumer.lag("%DLQ%g")).isEqualTo(32L * batchCount);
    }

    @ParameterizedTest
    @ValueSource(strings = {"NORMAL", "PRIORITY"})
    void a_steady_backlog_does_not_starve_redriven_messages(String type) {
        deadLetter("T", "a");
        world.createTopic("T", 2, "+message.type=" + type);
        redriveAll();

        var received = new ArrayList<String>();
        for (int i = 0; i < 6; i++) {
            world.send("T", 0, "new");
            var popped = consumer.pop(consumer.request("T").add("maxMsgNums", 1));
            received.addAll(bodies(popped));
            consumer.acknowledgeAll(popped);
            world.world.runFor(10 * SECOND);
        }

        assertThat(received).hasSize(6).containsOnlyOnce("a");
    }

    @ParameterizedTest
    @ValueSource(ints = {80, 1000})
    void a_redrive_with_nearly_full_properties_is_delivered_or_rejected(int freeBytes) {
        var topic = "T".repeat(100);
        world.createTopic(topic, 1);
        world.send("U", 0, "sample", "p\u0001v\u0002");
        int usedBytes = pull("U").getFirst().properties().encodedBytes() - 1;
        var value = "v".repeat(MessageProperties.MAX_BYTES - usedBytes - freeBytes);
        world.send(topic, 0, "full", "p\u0001" + value + "\u0002");
        failTwice(topic, "full");
        var letter = pull("%DLQ%g").getFirst();

        int code = redrive(letter, letter.physicalOffset());

        boolean fits = freeBytes > topic.length();
        assertThat(consumer.popBodies(topic)).hasSize(fits ? 1 : 0);
        assertThat(code).isEqualTo(fits ? ResponseCode.SUCCESS : ResponseCode.MESSAGE_ILLEGAL);
    }

    @Test
    void a_consumer_that_waits_is_woken_whatever_its_filter() {
        deadLetter("T", "a");
        int asked = consumer.post(consumer.request("T").add("exp", "other").add("pollTime", 15_000));
        world.world.runFor(SECOND);
        redriveAll();
        world.world.runFor(SECOND);
        assertThat(bodies(consumer.line().answer(asked).orElseThrow())).containsExactly("a");
    }

    @Test
    void a_notification_request_reports_a_redriven_message() {
        deadLetter("T", "a");
        assertThat(consumer.ask(RequestCode.NOTIFICATION, consumer.request("T"))
                        .fields()
                        .get("hasMsg"))
                .isEqualTo("false");
        redriveAll();
        assertThat(consumer.ask(RequestCode.NOTIFICATION, consumer.request("T"))
                        .fields()
                        .get("hasMsg"))
                .isEqualTo("true");
    }

    @Test
    void an_ordered_group_gets_redriven_messages_in_order_and_one_consumer_at_a_time() {
        deadLetter("T", "a", "b", "c");
        consumer.configure("\"retryMaxTimes\":1,\"consumeMessageOrderly\":true");
        redriveAll();
        var two = consumer.request("T").add("maxMsgNums", 2);
        assertThat(bodies(consumer.pop(two.add("attemptId", "one")))).containsExactly("a", "b");
        var repeated = consumer.pop(two);
        assertThat(bodies(repeated)).as("the answer was lost").containsExactly("a", "b");
        assertThat(messages(repeated)).allMatch(message -> message.reconsumeTimes() == 0);

        assertThat(bodies(consumer.pop(two.add("attemptId", "two")))).isEmpty();
        consumer.acknowledgeAll(repeated);
        assertThat(bodies(consumer.pop(two))).containsExactly("c");
    }

    @Test
    void a_consumer_that_pulls_the_retry_topic_does_not_get_them_by_pop_as_well() {
        deadLetter("T", "a");
        world.heartbeat(
                world.leader(),
                consumer.line(),
                "c1",
                "g",
                MessageModel.CLUSTERING,
                Subscription.ofTags("T", "*", 1),
                Subscription.ofTags(RETRIES, "*", 1));
        redriveAll();
        assertThat(consumer.popBodies("T")).isEmpty();
        assertThat(pull(RETRIES)).singleElement().matches(copy -> copy.reconsumeTimes() == 0);
    }

    @Test
    void a_redriven_message_that_waits_for_a_pop_reaches_a_consumer_that_pulls_its_topic() {
        deadLetter("U", "of U");
        redriveAll();
        assertThat(consumer.popBodies("T")).isEmpty();
        var atTheEnd = ConsumerWorld.pull("g", "U", 0, 1, 6, 15_000, "*", 1);
        world.post(world.leader(), consumer.line(), RequestCode.PULL_MESSAGE, atTheEnd);
        world.world.runFor(30 * SECOND);
        assertThat(pull(RETRIES)).hasSize(2);
        assertThat(consumer.lag(RETRIES)).isOne();
    }

    @Test
    void a_message_without_a_topic_to_return_to_stays_as_lag_and_holds_up_no_other() {
        deadLetter("T", "a");
        world.send(RETRIES, 0, "of no topic");
        world.send(RETRIES, 0, "of an unknown topic", PropertyNames.RETRY_TOPIC + "\u0001gone\u0002");
        redriveAll();
        var popped = consumer.pop(consumer.request("T"));
        assertThat(bodies(popped)).containsExactly("a");
        consumer.acknowledgeAll(popped);
        assertThat(consumer.lag(RETRIES)).isEqualTo(2);
    }

    @Test
    void at_the_limit_of_offsets_they_wait_as_lag_until_there_is_room() {
        world = ConsumerWorld.of(ReplicationMode.RAFT, 3, limits -> limits.with(Limit.MAX_CONSUMER_OFFSETS, 2));
        world.createTopic("T", 1);
        consumer = new PoppingClient(world, "g");
        consumer.configure("\"retryMaxTimes\":1");
        assertThat(new PoppingClient(world, "unused").popBodies("T")).isEmpty();
        deadLetter("T", "a");
        redriveAll();
        assertThat(consumer.popBodies("T")).isEmpty();
        assertThat(consumer.lag(RETRIES)).isOne();

        var unused = Fields.of("groupName", "unused", "cleanOffset", "true");
        world.ask(world.leader(), world.connect(), RequestCode.DELETE_SUBSCRIPTIONGROUP, unused);
        assertThat(consumer.popBodies("T")).containsExactly("a");
    }
}
