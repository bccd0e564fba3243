// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.limits;

import static io.trijet.integration.limits.FillingClient.createGroups;
import static io.trijet.integration.limits.FillingClient.createTopic;
import static io.trijet.integration.limits.FillingClient.createTopics;
import static io.trijet.integration.limits.FillingClient.request;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.api.answer.AnswerJson;
import io.trijet.integration.cluster.TestCluster;
import io.trijet.protocol.Frame;
import io.trijet.protocol.Permission;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.TopicConfig;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/// Several tools request the longest lists at once, from a node whose share `state` is nearly full.
@Tag("long")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class AdminListsTest {
    private static final int TOOLS = 8;
    private static final int BATCH = 1_000;

    private final DefaultCluster cluster = DefaultCluster.start();
    private final FillingClient client = new FillingClient(cluster.leader().broker());

    AdminListsTest() throws Exception {}

    @BeforeAll
    void fill() throws IOException {
        client.requireAccepted(createTopic("wide", BATCH));
        for (int batch = 0; batch < 19; batch++) client.requireAccepted(createGroups(names(batch)));
        for (int batch = 0; batch < 30; batch++)
            client.requireAccepted(createTopics(names(batch).stream()
                    .map(name -> TopicConfig.of(name, BATCH, Permission.READ_WRITE))
                    .toList()));
        for (var group : names(0).subList(0, 49))
            client.requireAccepted(request(
                    RequestCode.UPDATE_CONSUMER_OFFSET,
                    "consumerGroup",
                    group,
                    "topic",
                    "wide",
                    "queueId",
                    "0",
                    "commitOffset",
                    "0"));
        var value = "v".repeat(4_096);
        client.requireAccepted(
                9_000, i -> request(RequestCode.PUT_KV_CONFIG, "namespace", "shop", "key", "k" + i, "value", value));
    }

    private static List<String> names(int batch) {
        return IntStream.range(batch * BATCH, (batch + 1) * BATCH)
                .mapToObj("name-%025d"::formatted)
                .toList();
    }

    @AfterEach
    void recover() throws Exception {
        cluster.requireUnharmed();
        TestCluster.await("the release of the responses")
                .until(() -> cluster.usedBytes(cluster.leader(), "requests") < 1 << 20);
    }

    @AfterAll
    void stop() throws IOException {
        cluster.close();
        client.close();
    }

    @Test
    void each_tool_gets_all_topics_and_groups() throws Exception {
        assertThat(codesOfAllTools(request(RequestCode.GET_ALL_TOPIC_CONFIG))).containsOnly(ResponseCode.SUCCESS);
        assertThat(codesOfAllTools(request(RequestCode.GET_ALL_SUBSCRIPTIONGROUP_CONFIG)))
                .containsOnly(ResponseCode.SUCCESS);
    }

    @Test
    void the_progress_of_all_groups_goes_to_as_many_tools_as_fit() throws Exception {
        assertThat(codesOfAllTools(request(RequestCode.GET_BROKER_CONSUME_STATS, "isOrder", "false")))
                .contains(ResponseCode.SUCCESS)
                .isSubsetOf(ResponseCode.SUCCESS, ResponseCode.SYSTEM_BUSY);
    }

    @Test
    void the_progress_of_a_group_in_too_many_queues_is_busy() throws Exception {
        client.requireRejected(progress(250), ResponseCode.SYSTEM_BUSY, "TRIJET_NODE_HEAP");
        client.requireAccepted(progress(50));
    }

    private static Frame progress(int topicCount) {
        var topics = String.join(";", names(0).subList(0, topicCount));
        return request(RequestCode.GET_CONSUME_STATS, "consumerGroup", names(0).getFirst(), "topicList", topics);
    }

    @Test
    void a_namespace_that_no_frame_holds_is_not_listed() throws Exception {
        client.requireRejected(
                request(RequestCode.GET_KVLIST_BY_NAMESPACE, "namespace", "shop"),
                ResponseCode.SYSTEM_ERROR,
                "frame-limit");
    }

    /// Some proxies use that version.
    @Test
    void a_long_list_reaches_a_caller_of_http_1_0_without_chunks() throws Exception {
        try (var caller = new RawHttp(cluster.leader())) {
            caller.write("GET /v1/groups HTTP/1.0\r\n\r\n");
            var body = caller.readToEnd().split("\r\n\r\n", 2)[1];
            assertThat(AnswerJson.MAPPER.readTree(body).get("groups").size()).isGreaterThanOrEqualTo(19 * BATCH);
        }
    }

    private List<Integer> codesOfAllTools(Frame request) throws Exception {
        var tools = new ArrayList<RawClient>();
        try {
            while (tools.size() < TOOLS) tools.add(cluster.connect());
            for (var tool : tools) tool.write(RawClient.encode(request, 0));
            var codes = new ArrayList<Integer>();
            for (var tool : tools) codes.add(tool.read().code());
            return codes;
        } finally {
            for (var tool : tools) tool.close();
        }
    }
}
