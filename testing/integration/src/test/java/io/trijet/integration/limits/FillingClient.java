// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.limits;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.Permission;
import io.trijet.protocol.PullSysFlag;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.GroupConfig;
import io.trijet.protocol.body.TopicConfig;
import io.trijet.protocol.json.Json;
import io.trijet.protocol.json.JsonObject;
import java.io.IOException;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.IntFunction;

/// A connection that fills a node's stored state, with a bounded number of requests in flight.
final class FillingClient implements AutoCloseable {
    private static final int WINDOW = 500;

    private final RawClient client;

    FillingClient(int port) throws IOException {
        client = new RawClient(port);
    }

    static Frame request(int code, String... fields) {
        return RawClient.request(code, new byte[0], fields);
    }

    static Frame request(int code, JsonObject body, String... fields) {
        return RawClient.request(code, Json.writeBytes(body).toArray(ValueLayout.JAVA_BYTE), fields);
    }

    static Frame createTopics(List<TopicConfig> topics) {
        var body = JsonObject.builder().put("topicConfigList", topics, TopicConfig::toJson);
        return request(RequestCode.UPDATE_AND_CREATE_TOPIC_LIST, body.build());
    }

    static Frame createTopic(String name, int queues) {
        return createTopics(List.of(TopicConfig.of(name, queues, Permission.READ_WRITE)));
    }

    static Frame createGroups(List<String> names) {
        var body = JsonObject.builder()
                .put("groupConfigList", names, name -> GroupConfig.named(name).toJson());
        return request(RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP_LIST, body.build());
    }

    /// A pull that also commits its offset.
    static Frame pull(String group, String topic, int queueId, long queueOffset) {
        return request(RequestCode.PULL_MESSAGE)
                .withFields(Fields.builder()
                        .add("consumerGroup", group)
                        .add("topic", topic)
                        .add("queueId", queueId)
                        .add("queueOffset", queueOffset)
                        .add("maxMsgNums", 1)
                        .add("sysFlag", PullSysFlag.COMMIT_OFFSET | PullSysFlag.SUBSCRIPTION)
                        .add("commitOffset", queueOffset)
                        .add("suspendTimeoutMillis", 0)
                        .add("subscription", "*")
                        .add("subVersion", 0)
                        .build());
    }

    Frame call(Frame request) throws IOException {
        return client.call(request);
    }

    Frame requireAccepted(Frame request) throws IOException {
        return requireSuccess(client.call(request));
    }

    /// Returns a field of the successful response.
    String field(Frame request, String name) throws IOException {
        return Objects.requireNonNull(requireAccepted(request).fields().get(name), name);
    }

    void requireAccepted(int count, IntFunction<Frame> requests) throws IOException {
        for (int done = 0; done < count; done += WINDOW) {
            int first = done;
            client.pipeline(Math.min(WINDOW, count - done), i -> requests.apply(first + i))
                    .forEach(FillingClient::requireSuccess);
        }
    }

    /// Repeats a request until it was accepted so often, and keeps the node at work while it reads responses.
    void requireAccepted(int count, Frame request) throws IOException {
        var one = RawClient.encode(request, 0);
        var window = ByteBuffer.allocate(WINDOW * one.length);
        while (window.hasRemaining()) window.put(one);
        int inFlight = 0;
        for (int left = count; left > 0; inFlight--) {
            while (inFlight < Math.min(left, 4 * WINDOW)) {
                int more = Math.min(WINDOW, left - inFlight);
                client.write(Arrays.copyOf(window.array(), more * one.length));
                inFlight += more;
            }
            var error = client.readError();
            // A starved node sheds sends.
            if (error.isPresent()) assertThat(error.get().remark()).contains("max-send-wait");
            else left--;
        }
    }

    void requireRejected(Frame request, int code, String reason) throws IOException {
        var response = client.call(request);
        assertThat(response.remark()).contains(reason);
        assertThat(response.code()).isEqualTo(code);
    }

    private static Frame requireSuccess(Frame response) {
        if (response.code() != ResponseCode.SUCCESS)
            throw new AssertionError("rejected with code " + response.code() + ": " + response.remark());
        return response;
    }

    @Override
    public void close() throws IOException {
        client.close();
    }
}
