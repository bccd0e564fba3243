// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.broker.ConsumerWorld;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.body.ConsumeStats;
import io.trijet.protocol.body.GroupConfigs;
import io.trijet.protocol.body.TopicConfigs;
import io.trijet.protocol.json.Json;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Long lists do not hold up the lane, and arrive whole.
final class ListResponsesTest {
    private static final int COUNT = 5_000;
    private static final int BATCH = 1_000;

    private final ConsumerWorld world = ConsumerWorld.single();

    @Test
    void other_requests_are_served_while_all_topics_are_listed() {
        create(RequestCode.UPDATE_AND_CREATE_TOPIC_LIST, "topicConfigList", "topicName");

        var response = listTwiceBesideAQuery(RequestCode.GET_ALL_TOPIC_CONFIG);

        var all = TopicConfigs.fromJson(Json.read(response.body()));
        assertThat(all.topics())
                .filteredOn(topic -> topic.name().startsWith("n-"))
                .hasSize(COUNT);
        assertThat(response.body().mismatch(all.encode())).isEqualTo(-1);
    }

    @Test
    void other_requests_are_served_while_all_groups_are_listed() {
        create(RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP_LIST, "groupConfigList", "groupName");

        var response = listTwiceBesideAQuery(RequestCode.GET_ALL_SUBSCRIPTIONGROUP_CONFIG);

        var all = GroupConfigs.fromJson(Json.read(response.body()));
        assertThat(all.groups())
                .filteredOn(group -> group.name().startsWith("n-"))
                .hasSize(COUNT);
        assertThat(response.body().mismatch(all.encode())).isEqualTo(-1);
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

    private static Fields progressIn(List<String> topics) {
        return Fields.builder()
                .add("consumerGroup", "billing")
                .add("topicList", String.join(";", topics))
                .build();
    }

    private Frame listTwiceBesideAQuery(int code) {
        var line = world.connect();
        int first = world.post(world.leader(), line, code, Fields.NONE);
        int second = world.post(world.leader(), line, code, Fields.NONE);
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
