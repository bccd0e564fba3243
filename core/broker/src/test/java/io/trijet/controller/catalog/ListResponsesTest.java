// SPDX-License-Identifier: Apache-2.0
package io.trijet.controller.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.broker.ConsumerWorld;
import io.trijet.cluster.config.Limit;
import io.trijet.environment.MemoryHolder;
import io.trijet.environment.MemoryShare;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.ConsumeStats;
import io.trijet.protocol.body.GroupConfigs;
import io.trijet.protocol.body.KvTable;
import io.trijet.protocol.body.TopicConfigs;
import io.trijet.protocol.json.Json;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Long lists do not hold up the lane, and arrive whole.
final class ListResponsesTest {
    private static final int COUNT = 5_000;
    private static final int BATCH = 1_000;

    private final ConsumerWorld world = ConsumerWorld.single();

    @Test
    void other_requests_are_served_while_all_topics_are_listed() {
        create(RequestCode.UPDATE_AND_CREATE_TOPIC_LIST, "topicConfigList", "topicName");

        var response = listTwiceBesideAQuery(RequestCode.GET_ALL_TOPIC_CONFIG, Fields.NONE);

        var all = TopicConfigs.fromJson(Json.read(response.body()));
        assertThat(all.topics())
                .filteredOn(topic -> topic.name().startsWith("n-"))
                .hasSize(COUNT);
        assertThat(response.body().mismatch(all.encode())).isEqualTo(-1);
    }

    @Test
    void other_requests_are_served_while_all_groups_are_listed() {
        create(RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP_LIST, "groupConfigList", "groupName");

        var response = listTwiceBesideAQuery(RequestCode.GET_ALL_SUBSCRIPTIONGROUP_CONFIG, Fields.NONE);

        var all = GroupConfigs.fromJson(Json.read(response.body()));
        assertThat(all.groups())
                .filteredOn(group -> group.name().startsWith("n-"))
                .hasSize(COUNT);
        assertThat(response.body().mismatch(all.encode())).isEqualTo(-1);
    }

    @Test
    void other_requests_are_served_while_a_namespace_is_listed() {
        fillNamespace();

        var response = listTwiceBesideAQuery(RequestCode.GET_KVLIST_BY_NAMESPACE, Fields.of("namespace", "shop"));

        assertThat(KvTable.fromJson(Json.read(response.body())).table()).hasSize(200);
    }

    @Test
    void a_namespace_is_counted_in_the_budget_while_it_is_encoded() {
        fillNamespace();
        var leader = world.leader();
        var budget = leader.machine.environment().memory();
        var line = world.connect();

        int list = world.post(leader, line, RequestCode.GET_KVLIST_BY_NAMESPACE, Fields.of("namespace", "shop"));
        leader.lane()
                .post(() -> assertThat(budget.usedBytes(MemoryShare.REQUESTS)).isGreaterThan(256 << 10));
        world.settle();

        assertThat(line.answer(list).orElseThrow().code()).isEqualTo(ResponseCode.SUCCESS);
        assertThat(budget.usedBytes(MemoryShare.REQUESTS)).isZero();
    }

    @Test
    void the_list_of_all_topics_is_counted_in_the_budget_while_it_is_encoded() {
        create(RequestCode.UPDATE_AND_CREATE_TOPIC_LIST, "topicConfigList", "topicName");
        var leader = world.leader();
        var budget = leader.machine.environment().memory();
        var line = world.connect();

        int list = world.post(leader, line, RequestCode.GET_ALL_TOPIC_CONFIG, Fields.NONE);
        leader.lane()
                .post(() -> assertThat(budget.usedBytes(MemoryShare.REQUESTS)).isGreaterThan(256 << 10));
        world.settle();

        assertThat(line.answer(list).orElseThrow().code()).isEqualTo(ResponseCode.SUCCESS);
        assertThat(budget.usedBytes(MemoryShare.REQUESTS)).isZero();
    }

    @Test
    void a_full_budget_serves_one_long_list_at_a_time() {
        create(RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP_LIST, "groupConfigList", "groupName");
        var leader = world.leader();
        var budget = leader.machine.environment().memory();
        var others = budget.open(MemoryHolder.HTTP_RESPONSES);
        others.set(budget.limitBytes(MemoryShare.REQUESTS));
        var otherList = budget.open(MemoryHolder.LISTS);
        var line = world.connect();
        int code = RequestCode.GET_ALL_SUBSCRIPTIONGROUP_CONFIG;

        otherList.set(otherList.minimumBytes() - 1);
        assertThat(world.ask(leader, line, code, Fields.NONE).code()).isEqualTo(ResponseCode.SUCCESS);
        otherList.set(otherList.minimumBytes());
        assertThat(world.ask(leader, line, code, Fields.NONE).code()).isEqualTo(ResponseCode.SYSTEM_BUSY);

        otherList.set(0);
        assertThat(budget.usedBytes(MemoryShare.REQUESTS)).isEqualTo(others.heldBytes());
    }

    private void fillNamespace() {
        var line = world.connect();
        for (int i = 0; i < 200; i++) {
            var entry = Fields.builder().add("namespace", "shop").add("key", i).add("value", "v".repeat(4_096));
            world.ask(world.leader(), line, RequestCode.PUT_KV_CONFIG, entry.build());
        }
    }

    @Test
    void other_requests_are_served_while_the_progress_in_many_queues_is_encoded() {
        var names = IntStream.range(0, 10).mapToObj(i -> "wide-" + i).toList();
        var json = names.stream()
                .map(name -> "{\"topicName\":\"" + name + "\",\"readQueueNums\":1000,\"writeQueueNums\":1000}")
                .collect(Collectors.joining(",", "{\"topicConfigList\":[", "]}"));
        world.ask(
                world.leader(),
                world.connect(),
                RequestCode.UPDATE_AND_CREATE_TOPIC_LIST,
                Fields.NONE,
                ConsumerWorld.bytes(json));
        var line = world.connect();

        int wide = world.post(world.leader(), line, RequestCode.GET_CONSUME_STATS, progressIn(names));
        int narrow = world.post(world.leader(), line, RequestCode.GET_CONSUME_STATS, progressIn(names.subList(0, 1)));
        world.world.runFor(ConsumerWorld.SECOND);

        assertThat(line.answered()).containsExactly(narrow, wide);
        var response = ConsumerWorld.answer(line, wide).orElseThrow();
        assertThat(ConsumeStats.fromJson(Json.read(response.body())).queues()).hasSize(10_000);
    }

    @Test
    void a_list_that_has_waited_too_long_for_its_turn_is_rejected_as_busy() {
        create(RequestCode.UPDATE_AND_CREATE_TOPIC_LIST, "topicConfigList", "topicName");
        var leader = world.leader();
        var line = world.connect();

        int first = world.post(leader, line, RequestCode.GET_ALL_TOPIC_CONFIG, Fields.NONE);
        int second = world.post(leader, line, RequestCode.GET_ALL_TOPIC_CONFIG, Fields.NONE);
        var budget = leader.machine.environment().memory();
        assertThat(world.world.runUntil(() -> budget.usedBytes(MemoryShare.REQUESTS) > 0, ConsumerWorld.SECOND))
                .isTrue();
        leader.machine.pause();
        world.world.runFor(121 * ConsumerWorld.SECOND);
        leader.machine.resume();
        world.world.runFor(ConsumerWorld.SECOND);

        assertThat(line.answer(first).orElseThrow().code()).isEqualTo(ResponseCode.SUCCESS);
        var late = line.answer(second).orElseThrow();
        assertThat(late.code()).isEqualTo(ResponseCode.SYSTEM_BUSY);
        assertThat(late.remark()).contains("too many lists");
    }

    @Test
    void a_list_that_has_no_memory_to_wait_in_is_rejected_as_busy() {
        create(RequestCode.UPDATE_AND_CREATE_TOPIC_LIST, "topicConfigList", "topicName");
        var budget = world.leader().machine.environment().memory();
        var others = budget.open(MemoryHolder.HTTP_RESPONSES);
        others.set(budget.limitBytes(MemoryShare.REQUESTS));
        var line = world.connect();

        int first = world.post(world.leader(), line, RequestCode.GET_ALL_TOPIC_CONFIG, Fields.NONE);
        int second = world.post(world.leader(), line, RequestCode.GET_ALL_TOPIC_CONFIG, Fields.NONE);
        world.world.runFor(ConsumerWorld.SECOND);

        assertThat(line.answer(first).orElseThrow().code()).isEqualTo(ResponseCode.SUCCESS);
        assertThat(line.answer(second).orElseThrow().code()).isEqualTo(ResponseCode.SYSTEM_BUSY);
        assertThat(budget.usedBytes(MemoryShare.REQUESTS)).isEqualTo(others.heldBytes());
    }

    @Test
    void the_lists_of_a_closed_connection_release_their_memory_and_their_turn() {
        create(RequestCode.UPDATE_AND_CREATE_TOPIC_LIST, "topicConfigList", "topicName");
        var leader = world.leader();
        var budget = leader.machine.environment().memory();
        var line = world.connect();

        for (int i = 0; i < 2; i++) world.post(leader, line, RequestCode.GET_ALL_TOPIC_CONFIG, Fields.NONE);
        leader.lane().post(() -> {
            assertThat(budget.usedBytes(MemoryShare.REQUESTS)).isPositive();
            line.close("the tool timed out");
        });
        var next = world.ask(leader, world.connect(), RequestCode.GET_ALL_TOPIC_CONFIG, Fields.NONE);

        assertThat(next.code()).isEqualTo(ResponseCode.SUCCESS);
        assertThat(budget.usedBytes(MemoryShare.REQUESTS)).isZero();
    }

    @Test
    void a_list_that_waits_for_its_turn_is_not_encoded_for_a_client_that_has_gone() {
        create(RequestCode.UPDATE_AND_CREATE_TOPIC_LIST, "topicConfigList", "topicName");
        var leader = world.leader();
        var budget = leader.machine.environment().memory();
        var staying = world.connect();
        var leaving = world.connect();

        int first = world.post(leader, staying, RequestCode.GET_ALL_TOPIC_CONFIG, Fields.NONE);
        world.post(leader, leaving, RequestCode.GET_ALL_TOPIC_CONFIG, Fields.NONE);
        leader.lane().post(() -> leaving.close("the tool timed out"));
        assertThat(world.world.runUntil(() -> staying.answer(first).isPresent(), ConsumerWorld.SECOND))
                .isTrue();

        assertThat(budget.usedBytes(MemoryShare.REQUESTS)).isZero();
    }

    @ParameterizedTest
    @ValueSource(
            ints = {
                RequestCode.GET_CONSUME_STATS,
                RequestCode.GET_BROKER_CONSUME_STATS,
                RequestCode.QUERY_CONSUME_TIME_SPAN
            })
    void progress_that_cannot_be_read_is_an_error(int code) {
        world.createTopic("orders", 1);
        world.send("orders", 0, "the last consumed message");
        var leader = world.leader();
        var fields = Fields.builder()
                .add("consumerGroup", "billing")
                .add("group", "billing")
                .add("topic", "orders")
                .add("queueId", 0)
                .add("commitOffset", 1)
                .build();
        world.ask(leader, world.connect(), RequestCode.UPDATE_CONSUMER_OFFSET, fields);
        world.settle();
        assertThat(leader.rot("the last consumed message")).isTrue();

        var response = world.ask(leader, world.connect(), code, fields);

        assertThat(response.code()).isEqualTo(ResponseCode.SYSTEM_ERROR);
        assertThat(response.remark()).startsWith("progress").contains("cannot be read");
        assertThat(leader.machine.environment().memory().usedBytes(MemoryShare.REQUESTS))
                .isZero();
    }

    @Test
    void consume_times_are_counted_in_the_budget_while_they_are_encoded() {
        var wide = ConsumerWorld.single(limits -> limits.with(Limit.MAX_QUEUES_PER_TOPIC, COUNT));
        wide.createTopic("orders", COUNT);
        var leader = wide.leader();
        var budget = leader.machine.environment().memory();
        var line = wide.connect();
        var fields =
                Fields.builder().add("group", "billing").add("topic", "orders").build();

        int query = wide.post(leader, line, RequestCode.QUERY_CONSUME_TIME_SPAN, fields);
        leader.lane().post(() -> {
            assertThat(line.answered()).isEmpty();
            assertThat(budget.usedBytes(MemoryShare.REQUESTS)).isGreaterThan(1 << 20);
        });
        wide.settle();

        assertThat(line.answer(query).orElseThrow().code()).isEqualTo(ResponseCode.SUCCESS);
        assertThat(budget.usedBytes(MemoryShare.REQUESTS)).isZero();
    }

    @Test
    void consume_times_that_exceed_the_budget_are_rejected_as_busy() {
        var wide = ConsumerWorld.single(limits -> limits.with(Limit.MAX_QUEUES_PER_TOPIC, COUNT));
        wide.createTopic("orders", COUNT);
        var leader = wide.leader();
        var budget = leader.machine.environment().memory();
        var others = budget.open(MemoryHolder.HTTP_RESPONSES);
        others.set(budget.limitBytes(MemoryShare.REQUESTS));
        var line = wide.connect();
        var fields = Fields.of("group", "billing", "topic", "orders");

        // Each takes about 2 MiB, and queries for progress may hold 16 MiB even if the share is full.
        var queries = IntStream.range(0, 10)
                .mapToObj(_ -> wide.post(leader, line, RequestCode.QUERY_CONSUME_TIME_SPAN, fields))
                .toList();
        wide.settle();

        assertThat(queries)
                .map(query -> line.answer(query).orElseThrow().code())
                .startsWith(ResponseCode.SUCCESS)
                .endsWith(ResponseCode.SYSTEM_BUSY);
        assertThat(budget.rejectionCount(MemoryShare.REQUESTS)).isPositive();
        assertThat(budget.usedBytes(MemoryShare.REQUESTS)).isEqualTo(others.heldBytes());
        var retried = wide.ask(leader, line, RequestCode.QUERY_CONSUME_TIME_SPAN, fields);
        assertThat(retried.code()).isEqualTo(ResponseCode.SUCCESS);
    }

    private static Fields progressIn(List<String> topics) {
        return Fields.builder()
                .add("consumerGroup", "billing")
                .add("topicList", String.join(";", topics))
                .build();
    }

    private Frame listTwiceBesideAQuery(int code, Fields fields) {
        var line = world.connect();
        int first = world.post(world.leader(), line, code, fields);
        int second = world.post(world.leader(), line, code, fields);
        int query = world.post(world.leader(), line, RequestCode.GET_BROKER_CONFIG, Fields.NONE);
        world.world.runFor(ConsumerWorld.SECOND);
        assertThat(line.answered()).containsExactly(query, first, second);
        return ConsumerWorld.answer(line, second).orElseThrow();
    }

    private void create(int code, String list, String key) {
        for (int from = 0; from < COUNT; from += BATCH) {
            var json = IntStream.range(from, from + BATCH)
                    .mapToObj(i -> "{\"" + key + "\":\"n-" + i + "\"}")
                    .collect(Collectors.joining(",", "{\"" + list + "\":[", "]}"));
            world.ask(world.leader(), world.connect(), code, Fields.NONE, ConsumerWorld.bytes(json));
        }
    }
}
