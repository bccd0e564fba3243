// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.limits;

import static org.assertj.core.api.Assertions.assertThat;

import apache.rocketmq.v2.AckMessageRequest;
import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.SendMessageRequest;
import apache.rocketmq.v2.Status;
import io.trijet.integration.cluster.TestCluster;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.FrameCodec;
import io.trijet.protocol.HeaderEncoding;
import io.trijet.protocol.PullSysFlag;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.GroupConfig;
import io.trijet.protocol.message.MessageCodec;
import io.trijet.protocol.message.MessageProperties;
import io.trijet.protocol.message.StoredMessage;
import io.trijet.protocol.name.Language;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.shaded.com.google.protobuf.ByteString;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The longest names and largest messages. Requests go to a follower, so they also cross the network between nodes.
@Tag("long")
final class NamesAndSizesTest {
    private static final int MAX_BODY = 4 << 20;
    private static final byte[] BODY = {1};

    private static DefaultCluster cluster;

    private RawClient client;
    private RawGrpcClient grpc;

    @BeforeAll
    static void start() throws Exception {
        cluster = DefaultCluster.start(TestCluster.raft().brokerNames(1));
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @BeforeEach
    void connect() throws Exception {
        var follower = cluster.nodes().plan().others(cluster.leader()).getFirst();
        client = new RawClient(follower.broker());
        grpc = new RawGrpcClient(follower.grpc());
    }

    @AfterEach
    void requireUnharmed() throws Exception {
        client.close();
        grpc.close();
        cluster.requireUnharmed();
    }

    private Frame accepted(Frame request) throws IOException {
        var response = client.call(request);
        assertThat(response.code()).as(response.remark()).isZero();
        return response;
    }

    private void assertRejected(Frame request, String why) throws IOException {
        var response = client.call(request);
        assertThat(response.code()).isNotZero();
        assertThat(response.remark()).contains(why);
    }

    private Status assertStatus(GrpcRequest request, Code code) throws Exception {
        var status = grpc.call(request).get(TestCluster.PATIENCE.toSeconds(), TimeUnit.SECONDS);
        assertThat(status.getCode()).as(status.getMessage()).isEqualTo(code);
        return status;
    }

    private static Frame creation(String topic) {
        return RawClient.request(
                RequestCode.UPDATE_AND_CREATE_TOPIC,
                new byte[0],
                "topic",
                topic,
                "readQueueNums",
                "1",
                "writeQueueNums",
                "1",
                "perm",
                "6");
    }

    private String created(String topic) throws IOException {
        accepted(creation(topic));
        return topic;
    }

    private static Frame groupCreation(String group) {
        return RawClient.request(
                RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP,
                GroupConfig.named(group).encode().toArray(ValueLayout.JAVA_BYTE));
    }

    private static Frame with(Frame request, String field, String value) {
        return request.withFields(
                Fields.builder().addAll(request.fields()).add(field, value).build());
    }

    /// Waits until this is the last message that the follower has of the topic.
    private StoredMessage lastMessage(String topic, long queueOffset) {
        var fields = Fields.builder()
                .add("consumerGroup", "readers")
                .add("topic", topic)
                .add("queueId", 0)
                .add("queueOffset", queueOffset)
                .add("maxMsgNums", 1)
                .add("sysFlag", PullSysFlag.SUBSCRIPTION)
                .add("subscription", "*")
                .add("commitOffset", 0)
                .add("suspendTimeoutMillis", 0)
                .add("subVersion", 0);
        var pull = RawClient.request(RequestCode.PULL_MESSAGE, new byte[0]).withFields(fields.build());
        var response = TestCluster.await("message " + queueOffset + " of " + topic)
                .until(() -> client.call(pull), answer -> answer.code() == ResponseCode.SUCCESS);
        assertThat(response.fields().get("maxOffset")).isEqualTo(Long.toString(queueOffset + 1));
        return MessageCodec.decode(response.body(), 0);
    }

    /// A new group pops the topic's first message.
    private StoredMessage popped(String group, String topic) throws IOException {
        var fields = Fields.builder()
                .add("consumerGroup", group)
                .add("topic", topic)
                .add("queueId", -1)
                .add("maxMsgNums", 1)
                .add("invisibleTime", 600_000)
                .add("pollTime", 10_000)
                .add("initMode", 0);
        // Its code does not fit into a binary header.
        var pop = new Frame(
                HeaderEncoding.JSON,
                RequestCode.POP_MESSAGE,
                Language.JAVA,
                FrameCodec.VERSION,
                0,
                0,
                null,
                fields.build(),
                Response.NO_BODY);
        client.write(FrameCodec.encode(pop).toArray(ValueLayout.JAVA_BYTE));
        var response = client.read();
        assertThat(response.code()).as(response.remark()).isZero();
        return MessageCodec.decode(response.body(), 0);
    }

    @Test
    @Tag("limit:topic-chars")
    void a_topic_name_has_127_characters() throws Exception {
        var topic = created("Az09%|_-" + "t".repeat(119));
        accepted(RawClient.send(topic, 0, BODY));
        assertStatus(GrpcRequest.send(topic, 1), Code.OK);

        assertRejected(creation(topic + "t"), "at most 127");
        assertRejected(RawClient.send(topic + "t", 0, BODY), "at most 127");
        assertRejected(creation("a.b"), "only letters");
        assertStatus(GrpcRequest.send(topic + "t", 1), Code.ILLEGAL_TOPIC);
        assertThat(lastMessage(topic, 1).topic()).isEqualTo(topic);
    }

    @Test
    @Tag("limit:derived-topic-chars")
    void a_retry_or_dead_letter_topic_name_has_255_characters() throws Exception {
        var retries = created("%RETRY%" + "r".repeat(248));
        var deadLetters = created("%DLQ%" + "d".repeat(250));
        accepted(RawClient.send(deadLetters, 0, BODY));

        for (var topic : List.of(retries, deadLetters)) {
            assertRejected(creation(topic + "x"), "at most 255");
            assertRejected(RawClient.send(topic + "x", 0, BODY), "at most 255");
        }
        assertThat(lastMessage(deadLetters, 0).topic()).isEqualTo(deadLetters);
    }

    @Test
    @Tag("limit:group-chars")
    void a_group_name_has_120_characters() throws Exception {
        var group = "g".repeat(120);
        var topic = created("u".repeat(127));
        accepted(groupCreation(group));
        accepted(RawClient.send(topic, 0, BODY));
        assertThat(popped(group, topic).topic()).isEqualTo(topic);

        assertRejected(groupCreation(group + "g"), "at most 120");
        var commit = RawClient.request(
                RequestCode.UPDATE_CONSUMER_OFFSET, new byte[0], "topic", topic, "queueId", "0", "commitOffset", "1");
        accepted(with(commit, "consumerGroup", "h".repeat(120)));
        assertThat(client.call(with(commit, "consumerGroup", group + "g")).code())
                .isEqualTo(ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST);
        assertStatus(
                GrpcRequest.receive(group + "g", topic, cluster.nodes().plan().firstBrokerName()),
                Code.CONSUMER_GROUP_NOT_FOUND);
    }

    @Test
    @Tag("limit:max-message")
    void a_body_has_4_mib() throws Exception {
        var topic = created("bodies");
        var body = new byte[MAX_BODY];
        new Random(1).nextBytes(body);
        assertStatus(GrpcRequest.send(topic, MAX_BODY), Code.OK);

        assertRejected(RawClient.send(topic, 0, new byte[MAX_BODY + 1]), "at most 4194304");
        assertStatus(GrpcRequest.send(topic, MAX_BODY + 1), Code.MESSAGE_BODY_TOO_LARGE);

        accepted(RawClient.send(topic, 0, body));
        assertThat(lastMessage(topic, 1).body().mismatch(MemorySegment.ofArray(body)))
                .isEqualTo(-1);
        assertThat(popped("poppers", topic).body().byteSize()).isEqualTo(MAX_BODY);
    }

    private static Frame withProperty(String topic, int chars) {
        return with(
                RawClient.send(topic, 0, BODY),
                "i",
                MessageProperties.NONE.with("p", "v".repeat(chars)).encodedText());
    }

    @Test
    @Tag("limit:properties-bytes")
    void properties_have_32767_bytes_with_the_brokers_own() throws Exception {
        accepted(withProperty(created("sample"), 1));
        int room = 32_767 - lastMessage("sample", 0).properties().encodedBytes() + 1;
        var topic = created("properties");

        assertRejected(withProperty(topic, room + 1), "at most 32767");
        accepted(withProperty(topic, room));

        assertThat(lastMessage(topic, 0).properties().encodedBytes()).isEqualTo(32_767);
        assertThat(popped("poppers", topic).properties().get("p")).contains("v".repeat(room));
        var tooLarge = messages(topic, 1);
        tooLarge.getMessagesBuilder(0).putUserProperties("p", "v".repeat(32_767));
        assertStatus(GrpcRequest.of("SendMessage", tooLarge), Code.MESSAGE_PROPERTIES_TOO_LARGE);
    }

    private static SendMessageRequest.Builder messages(String topic, int count) {
        var request = SendMessageRequest.newBuilder();
        for (int i = 0; i < count; i++) {
            var message = request.addMessagesBuilder().setBody(ByteString.copyFrom(BODY));
            message.getTopicBuilder().setName(topic);
            message.getSystemPropertiesBuilder().setMessageId("m" + i);
        }
        return request;
    }

    /// With handles that no node has issued.
    private static GrpcRequest acknowledgements(String topic, int count) {
        var request = AckMessageRequest.newBuilder();
        request.getGroupBuilder().setName("readers");
        request.getTopicBuilder().setName(topic);
        for (int i = 0; i < count; i++) request.addEntriesBuilder().setReceiptHandle("none");
        return GrpcRequest.of("AckMessage", request);
    }

    @Test
    @Tag("limit:call-entries")
    void a_call_has_1024_entries() throws Exception {
        var topic = created("entries");

        assertStatus(GrpcRequest.of("SendMessage", messages(topic, 1025)), Code.BAD_REQUEST);
        assertStatus(GrpcRequest.of("SendMessage", messages(topic, 1024)), Code.OK);

        assertThat(lastMessage(topic, 1023).topic()).isEqualTo(topic);
        assertStatus(acknowledgements(topic, 1025), Code.BAD_REQUEST);
        assertStatus(acknowledgements(topic, 1024), Code.INVALID_RECEIPT_HANDLE);
    }

    @Test
    @Tag("limit:call-fields")
    void a_request_has_65536_fields() throws Exception {
        var topic = created("fields");
        // 64 messages of 1,024 fields: six, and their keys.
        var request = messages(topic, 64);
        for (var message : request.getMessagesBuilderList())
            message.getSystemPropertiesBuilder().addAllKeys(Collections.nCopies(1018, "k"));
        var largest = GrpcRequest.of("SendMessage", request);
        request.getMessagesBuilder(0).getSystemPropertiesBuilder().addKeys("k");

        assertThat(assertStatus(GrpcRequest.of("SendMessage", request), Code.BAD_REQUEST)
                        .getMessage())
                .contains("more than 65536 fields");
        assertStatus(largest, Code.OK);

        assertThat(lastMessage(topic, 63).topic()).isEqualTo(topic);
    }
}
