// SPDX-License-Identifier: Apache-2.0
package io.trijet.session;

import static io.trijet.session.SimulatedGrpcCluster.TOPIC;
import static io.trijet.session.TestClient.GROUP;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.grpc.wire.ClientType;
import io.trijet.grpc.wire.Code;
import io.trijet.grpc.wire.TelemetryCommand;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.json.Json;
import io.trijet.protocol.json.JsonObject;
import io.trijet.protocol.message.MessageCodec;
import io.trijet.session.call.Statuses;
import java.io.IOException;
import java.time.Duration;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// What RocketMQ Dashboard and `mqadmin` ask of a version 5 consumer, which is connected to node 1 only.
final class ToolRequestsTest {
    private final SimulatedGrpcCluster cluster = new SimulatedGrpcCluster();
    private final TestClient client = new TestClient(cluster, 1, "client");
    private final RecordedCall stream = client.stream(TestClient.subscriber(ClientType.PUSH_CONSUMER, TOPIC));

    ToolRequestsTest() throws IOException {
        cluster.pass(Duration.ofSeconds(2));
    }

    private Supplier<Frame> askStatus(int node, String clientId, boolean wantsStacks) {
        var fields = Fields.of("consumerGroup", GROUP, "clientId", clientId, "jstackEnable", "" + wantsStacks);
        return cluster.begin(node, RequestCode.GET_CONSUMER_RUNNING_INFO, fields, Response.NO_BODY);
    }

    private Supplier<Frame> resendFirstMessage(int node) {
        client.send(1);
        var pull = Fields.builder()
                .add("consumerGroup", "reader")
                .add("topic", TOPIC)
                .add("queueId", 0)
                .add("queueOffset", 0)
                .add("maxMsgNums", 1)
                .add("sysFlag", 4)
                .add("subscription", "*")
                .add("commitOffset", 0)
                .add("suspendTimeoutMillis", 0)
                .add("subVersion", 0);
        cluster.pass(Duration.ofSeconds(1));
        var pulled = cluster.ask(node, RequestCode.PULL_MESSAGE, pull.build(), Response.NO_BODY);
        var id = MessageCodec.decode(pulled.body(), 0).offsetMessageId();
        var fields = Fields.of("consumerGroup", GROUP, "clientId", "client", "msgId", id);
        return cluster.begin(node, RequestCode.CONSUME_MESSAGE_DIRECTLY, fields, Response.NO_BODY);
    }

    private TelemetryCommand nextCommand() {
        int seen = stream.received(TelemetryCommand.class).size();
        cluster.await(() -> stream.received(TelemetryCommand.class).size() > seen);
        return stream.received(TelemetryCommand.class).getLast();
    }

    private static TelemetryCommand stacks(String nonce, String text) {
        var response = TelemetryCommand.newBuilder().setStatus(Statuses.OK);
        response.getThreadStackTraceBuilder().setNonce(nonce).setThreadStackTrace(text);
        return response.build();
    }

    private static TelemetryCommand outcome(String nonce, Code code) {
        var response = TelemetryCommand.newBuilder().setStatus(Statuses.of(code, ""));
        response.getVerifyMessageResultBuilder().setNonce(nonce);
        return response.build();
    }

    private static JsonObject body(Supplier<Frame> asked) {
        var answer = asked.get();
        assertThat(answer.code()).as(answer.remark()).isEqualTo(ResponseCode.SUCCESS);
        return JsonObject.asObject("the response", Json.read(answer.body()));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void any_node_reports_a_grpc_consumers_status_without_contacting_the_client(int node) {
        var status = body(askStatus(node, "client", false));

        assertThat(status.table("properties"))
                .containsEntry("PROP_CONSUME_TYPE", "CONSUME_PASSIVELY")
                .containsEntry("PROP_CONSUMEORDERLY", "false");
        assertThat(status.list(
                        "subscriptionSet",
                        each -> JsonObject.asObject("subscription", each).requiredText("topic")))
                .containsExactly(TOPIC);
        assertThat(stream.received(TelemetryCommand.class)).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void a_grpc_clients_stack_traces_reach_the_tool(int node) {
        var asked = askStatus(node, "client", true);

        stream.request(stacks(nextCommand().getPrintThreadStackTraceCommand().getNonce(), "main waits"));

        assertThat(body(asked).requiredText("jstack")).isEqualTo("main waits");
    }

    @Test
    void a_failure_to_print_stack_traces_is_an_error() {
        var asked = askStatus(1, "client", true);
        var response = stacks(nextCommand().getPrintThreadStackTraceCommand().getNonce(), "");
        stream.request(response.toBuilder()
                .setStatus(Statuses.of(Code.FAILED_TO_CONSUME_MESSAGE, ""))
                .build());

        assertThat(asked.get().code()).isEqualTo(ResponseCode.SYSTEM_ERROR);
    }

    @Test
    void a_query_for_client_offsets_omits_a_grpc_consumer_without_contacting_it() {
        var fields = Fields.of("group", GROUP, "topic", TOPIC);
        var asked = cluster.begin(1, RequestCode.INVOKE_BROKER_TO_GET_CONSUMER_STATUS, fields, Response.NO_BODY);

        assertThat(body(asked).toString()).doesNotContain("client");
        assertThat(stream.received(TelemetryCommand.class)).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({"0, OK, CR_SUCCESS", "1, OK, CR_SUCCESS", "2, FAILED_TO_CONSUME_MESSAGE, CR_LATER"})
    void a_message_is_resent_to_its_listener_and_stays_unconsumed_in_the_group(int node, Code code, String result) {
        var asked = resendFirstMessage(node);
        var command = nextCommand().getVerifyMessageCommand();
        assertThat(command.getMessage().getBody().toStringUtf8()).isEqualTo("0");

        stream.request(outcome(command.getNonce(), code));

        assertThat(body(asked).requiredText("consumeResult")).isEqualTo(result);
        assertThat(TestClient.shown(client.receive())).containsExactly("0/1");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_client_without_a_listener_is_not_reported_to_have_consumed(boolean isNodejs) {
        var asked = resendFirstMessage(0);
        var command = nextCommand().getVerifyMessageCommand();
        var response = outcome(command.getNonce(), Code.NOT_IMPLEMENTED);

        stream.request(
                isNodejs ? response.toBuilder().setVerifyMessageCommand(command).build() : response);

        assertThat(asked.get().code()).isEqualTo(ResponseCode.SYSTEM_ERROR);
        assertThat(asked.get().remark()).contains("NOT_IMPLEMENTED");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void only_the_client_that_was_asked_can_respond_and_the_tool_is_told_of_its_silence(int node) {
        var other = new TestClient(cluster, 1, "other").stream(TestClient.consumer(ClientType.PUSH_CONSUMER));
        var asked = askStatus(node, "client", true);

        other.request(stacks(nextCommand().getPrintThreadStackTraceCommand().getNonce(), "forged"));
        stream.request(stacks("another nonce", "stale"));

        assertThat(asked.get().code()).isEqualTo(ResponseCode.CONSUME_MSG_TIMEOUT);
    }

    @Test
    void eight_commands_may_wait_for_one_client() {
        for (int i = 0; i < 7; i++) askStatus(1, "client", true);
        var eighth = askStatus(1, "client", true);

        assertThat(askStatus(1, "client", true).get().code()).isEqualTo(ResponseCode.SYSTEM_BUSY);
        assertThat(eighth.get().code()).isEqualTo(ResponseCode.CONSUME_MSG_TIMEOUT);
    }

    @Test
    void a_request_is_rejected_if_the_consumer_is_unknown_or_has_no_stream() {
        new TestClient(cluster, 1, "streamless").heartbeat();
        cluster.pass(Duration.ofSeconds(2));

        assertThat(askStatus(0, "nobody", false).get().remark()).endsWith("is not connected");
        assertThat(askStatus(0, "streamless", true).get().remark()).contains("no telemetry stream");
    }
}
