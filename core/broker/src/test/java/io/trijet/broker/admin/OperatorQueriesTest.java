// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.admin;

import static io.trijet.broker.ConsumerWorld.SECOND;
import static io.trijet.broker.ConsumerWorld.messages;
import static io.trijet.broker.ConsumerWorld.pull;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.broker.ClientLine;
import io.trijet.broker.ConsumerWorld;
import io.trijet.broker.log.QueuePlace;
import io.trijet.environment.MemoryHolder;
import io.trijet.environment.MemoryShare;
import io.trijet.protocol.ConsoleRequest;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.OperatorCall;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.Result;
import io.trijet.protocol.body.NameList;
import io.trijet.protocol.json.Json;
import io.trijet.protocol.json.JsonObject;
import io.trijet.protocol.message.StoredMessage;
import io.trijet.protocol.message.TagHash;
import io.trijet.storage.index.QueueKey;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Queries of `mqadmin` about queues and groups: of five messages a group has consumed two.
final class OperatorQueriesTest {
    private final ConsumerWorld world = ConsumerWorld.single();
    private final ClientLine consumer = world.connect();

    @BeforeEach
    void a_group_has_consumed_two_of_five_messages() {
        world.createTopic("T", 1);
        world.heartbeat(world.leader(), consumer, "c1", "g", "T", "a");
        for (int i = 0; i < 5; i++) {
            world.send("T", 0, "hello", i % 2 == 0 ? "TAGS\u0001a\u0002" : "TAGS\u0001b\u0002");
            world.world.runFor(SECOND);
        }
        ask(RequestCode.PULL_MESSAGE, pull("g", "T", 0, 2, 1, 0, null, 1));
        world.settle();
    }

    private Frame ask(int code, Fields fields) {
        return world.ask(world.leader(), consumer, code, fields);
    }

    private JsonObject body(int code, Fields.Builder fields) {
        var answer = ask(code, fields.build());
        assertThat(answer.code()).as(answer.toString()).isZero();
        return Json.readObject(answer.body());
    }

    @Test
    void the_lag_of_all_groups_stands_in_one_table() {
        var all = body(RequestCode.GET_BROKER_CONSUME_STATS, Fields.builder().add("isOrder", "false"));
        assertThat(all.number("totalDiff", 0)).isEqualTo(3);
        assertThat(all.objects("consumeStatsList").getFirst().objects("g")).hasSize(2);
        var ordered =
                body(RequestCode.GET_BROKER_CONSUME_STATS, Fields.builder().add("isOrder", "true"));
        assertThat(ordered.objects("consumeStatsList")).isEmpty();
    }

    @Test
    void at_the_memory_budget_only_large_queries_for_progress_are_busy() {
        var topics = IntStream.range(0, 40).mapToObj(number -> "wide" + number).toList();
        for (var topic : topics) world.createTopic(topic, 1_024);
        var large = Fields.of("consumerGroup", "absent", "topicList", String.join(";", topics));
        var budget = world.leader().broker().parts().environment().memory();
        var others = budget.open(MemoryHolder.HTTP_RESPONSES);
        others.set(budget.limitBytes(MemoryShare.REQUESTS));
        assertThat(ask(RequestCode.GET_CONSUME_STATS, large).code()).isEqualTo(ResponseCode.SYSTEM_BUSY);
        assertThat(ask(RequestCode.GET_BROKER_CONSUME_STATS, Fields.of("isOrder", "false"))
                        .code())
                .isZero();
        others.set(0);
        assertThat(ask(RequestCode.GET_CONSUME_STATS, large).code()).isZero();
        assertThat(budget.usedBytes(MemoryShare.REQUESTS)).isZero();
    }

    @Test
    void the_delay_of_a_group_is_the_age_of_its_next_message() {
        var times = body(
                        RequestCode.QUERY_CONSUME_TIME_SPAN,
                        Fields.builder().add("group", "g").add("topic", "T"))
                .objects("consumeTimeSpanSet")
                .getFirst();
        long first = times.number("minTimeStamp", 0);
        assertThat(times.number("consumeTimeStamp", 0) - first).isBetween(1_000L, 1_100L);
        assertThat(times.number("maxTimeStamp", 0) - first).isBetween(4_000L, 4_400L);
        assertThat(times.number("delayTime", 0)).isBetween(5_000L, 5_400L);
    }

    @Test
    void a_consume_queue_listing_shows_which_entries_match_the_groups_filter() {
        var queue = Fields.builder()
                .add("topic", "T")
                .add("queueId", 0)
                .add("index", 1)
                .add("count", 3)
                .add("consumerGroup", "g");
        var found = body(RequestCode.QUERY_CONSUME_QUEUE, queue);
        assertThat(found.number("maxQueueIndex", 0)).isEqualTo(5);
        assertThat(found.objects("queueData"))
                .extracting(entry -> entry.bool("eval", false))
                .containsExactly(false, true, false);
        var second = found.objects("queueData").get(1);
        assertThat(second.number("tagsCode", 0)).isEqualTo(TagHash.of("a"));
        var message = Fields.builder().add("offset", second.number("physicOffset", 0));
        assertThat(ask(RequestCode.VIEW_MESSAGE_BY_ID, message.build()).code()).isZero();
    }

    @Test
    void one_subscription_of_a_group_is_reported() {
        var wanted = body(
                RequestCode.QUERY_SUBSCRIPTION_BY_CONSUMER,
                Fields.builder().add("group", "g").add("topic", "T"));
        assertThat(wanted.object("subscriptionData").orElseThrow().text("subString"))
                .hasValue("a");
    }

    @ParameterizedTest
    @ValueSource(ints = {RequestCode.CLEAN_EXPIRED_CONSUMEQUEUE, RequestCode.CLEAN_UNUSED_TOPIC})
    void manual_cleanup_commands_return_success(int code) {
        assertThat(ask(code, Fields.NONE).code()).isZero();
    }

    private Frame searchByTag(String tag, int max, long begin, long end) {
        var search = Fields.builder()
                .add("topic", "T")
                .add("key", tag)
                .add("indexType", "T")
                .add("maxNum", max)
                .add("beginTimestamp", begin)
                .add("endTimestamp", end);
        return ask(RequestCode.QUERY_MESSAGE, search.build());
    }

    private static List<Long> offsets(Frame answer) {
        return messages(answer).stream().map(StoredMessage::queueOffset).toList();
    }

    @Test
    void messages_are_found_by_tag_the_youngest_first() {
        var all = searchByTag("a", 32, 0, Long.MAX_VALUE);
        assertThat(offsets(all)).containsExactly(4L, 2L, 0L);
        assertThat(offsets(searchByTag("a", 2, 0, Long.MAX_VALUE))).containsExactly(4L, 2L);
        long second = messages(all).get(1).storeTimestamp();
        assertThat(offsets(searchByTag("a", 1, 0, second))).containsExactly(2L);
        assertThat(offsets(searchByTag("b", 32, second, Long.MAX_VALUE))).containsExactly(3L);
        assertThat(searchByTag("c", 32, 0, Long.MAX_VALUE).code()).isEqualTo(ResponseCode.QUERY_NOT_FOUND);
    }

    @Test
    void a_tag_is_found_behind_many_messages_without_it() {
        for (int i = 0; i < 50; i++) world.sendBatch("T", 0, "x ".repeat(100).split(" ", -1));
        world.settle();
        assertThat(offsets(searchByTag("a", 32, 0, Long.MAX_VALUE))).containsExactly(4L, 2L, 0L);
    }

    @Test
    void a_search_by_tag_that_meets_a_corrupt_message_fails_and_does_not_block_the_next_one() {
        assertThat(world.leader().rot("hello")).isTrue();

        for (int i = 0; i < 2; i++)
            assertThat(searchByTag("a", 10, 0, Long.MAX_VALUE).remark()).startsWith("the search by tag failed");
    }

    @Test
    void a_group_without_members_is_still_listed_for_the_topics_that_it_has_consumed() {
        consumer.hangUp();
        world.settle();

        assertThat(groupsOf("T")).containsExactly("g");
        assertThat(groupsOf("other")).isEmpty();
    }

    private List<String> groupsOf(String topic) {
        var answer = world.ask(
                world.leader(), world.connect(), RequestCode.QUERY_TOPIC_CONSUME_BY_WHO, Fields.of("topic", topic));
        return NameList.fromJson("groupList", Json.read(answer.body())).names();
    }

    @Test
    void a_consume_queue_says_that_the_filter_of_an_absent_group_is_unknown() {
        var queue = Fields.builder()
                .add("topic", "T")
                .add("queueId", 0)
                .add("index", 0)
                .add("count", 1)
                .add("consumerGroup", "absent");

        assertThat(body(RequestCode.QUERY_CONSUME_QUEUE, queue).text("filterData", ""))
                .startsWith("no member of group absent");
    }

    @Test
    void producers_are_listed_by_group_with_their_host() {
        var groups = body(RequestCode.GET_ALL_PRODUCER_INFO, Fields.builder())
                .object("data")
                .orElseThrow();

        assertThat(groups.objects("CLIENT_INNER_PRODUCER"))
                .extracting(each -> each.text("clientId", "") + "@" + each.text("remoteIP", ""))
                .containsExactly("c1@" + consumer.remote().host());
    }

    private <T> T askForConsole(OperatorCall<T> call) {
        var results = new ArrayList<Result>();
        world.leader()
                .broker()
                .requests()
                .submitTo(world.leader().machine.id(), ConsumerWorld.SHARD, call, results::add);
        world.settle();
        return call.outcome(results.getFirst()).value().orElseThrow();
    }

    @Test
    void each_member_of_a_group_is_listed_with_its_own_subscription() {
        world.heartbeat(world.leader(), world.connect(), "c2", "g", "T", "b");

        var found = askForConsole(new ConsoleRequest.MembersOfGroup("g"));

        assertThat(found.members())
                .extracting(each -> each.connection().clientId() + ":"
                        + each.registration().subscriptions().getFirst().expression())
                .containsExactlyInAnyOrder("c1:a", "c2:b");
    }

    @Test
    void a_queue_names_the_consumer_that_pulled_it_last() {
        var activity = askForConsole(new ConsoleRequest.DescribeGroupActivity("g"));

        assertThat(activity.queues())
                .filteredOn(queue -> queue.topic().equals("T"))
                .singleElement()
                .satisfies(queue -> {
                    assertThat(queue.reader()).isEqualTo(consumer.remote().toString());
                    assertThat(queue.readMillisAgo()).isBetween(2_000L, 2_100L);
                    assertThat(queue.lockOwner()).isEmpty();
                });
    }

    @Test
    void queue_offsets_are_located_in_the_log_and_the_queues_end_after_its_last_message() {
        var stored = messages(ask(RequestCode.PULL_MESSAGE, pull("tools", "T", 0, 0, 4, 0, "*", 0)));
        var queue = new QueueKey("T", 0);
        var found = new ArrayList<Long>();

        world.leader()
                .broker()
                .positions(
                        ConsumerWorld.SHARD,
                        List.of(new QueuePlace(queue, 2), new QueuePlace(queue, 5)),
                        found::addAll);
        world.settle();

        assertThat(found.get(0))
                .isStrictlyBetween(stored.get(1).physicalOffset(), stored.get(2).physicalOffset());
        assertThat(found.get(1)).isGreaterThan(stored.get(4).physicalOffset());
    }
}
