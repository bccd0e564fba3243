// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import com.google.protobuf.ByteString;
import io.trijet.environment.NodeId;
import io.trijet.grpc.wire.Code;
import io.trijet.grpc.wire.Message;
import io.trijet.grpc.wire.NotifyClientTerminationRequest;
import io.trijet.grpc.wire.TelemetryCommand;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.json.Json;
import io.trijet.protocol.json.JsonObject;
import io.trijet.protocol.message.MessageSysFlag;
import io.trijet.session.call.Statuses;
import io.trijet.simulation.checker.QueueId;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.zip.Deflater;

/// A version 5 push consumer receives compressed and annotated messages, answers an operator's commands, and shuts
/// down. Invalid messages must be rejected one by one, and never reach it.
final class SessionDrill implements Drill {
    private static final String TOPIC = "parcels";
    private static final String GROUP = "couriers";
    private static final String STACKS = "the consumer's stack traces";

    private final ScenarioCluster stage;
    private final BlockingClient remoting;
    private final QueueId queue;
    private final Map<String, Message> received = new TreeMap<>();
    private final Set<String> acknowledged = new TreeSet<>();
    private int round;

    SessionDrill(ScenarioCluster stage) {
        this.stage = stage;
        remoting = new BlockingClient(stage, "sender");
        queue = stage.createQueue(TOPIC, ClientRequests.KEPT, GROUP);
    }

    @Override
    public void run() {
        checkUnorderedWarning();
        recheck();
    }

    private void checkUnorderedWarning() {
        stage.create("fifo-parcels", "+message.type=FIFO", "unordered");
        var client = client("unordered");
        var source = new GrpcConsumer.Source("unordered", "fifo-parcels", true);
        new GrpcConsumer(client, source, this::receive, stage.reporter("version 5 clients")).start();
        BooleanSupplier isWarned = () -> stage.cluster.members().stream()
                .flatMap(member -> member.sessions().orElseThrow().warnings().stream())
                .anyMatch(warning -> warning.contains(source.topic()));
        stage.await("a node warns of an unordered group on a FIFO topic", isWarned);
        client.kill();
        stage.await("that warning ends with the group's consumers", () -> !isWarned.getAsBoolean());
    }

    @Override
    public void recheck() {
        round++;
        received.clear();
        acknowledged.clear();
        var producer = client("producer");
        new DiscoveryChecks(stage, producer).run(TOPIC, GROUP);
        var annotated = annotated();
        new InvalidMessages(stage, producer).sendBeside(annotated);
        var body = MessageBodies.of("compressed", 4_096 << stage.chance.nextInt(9));
        var messageId = sendCompressed(body);
        var consumer = consume();
        checkReceived(annotated, body);
        checkCommands(consumer, messageId);
        stage.call("a consumer shuts down", Code.OK, consumer, NotifyClientTerminationRequest.newBuilder());
        consumer.kill();
        producer.kill();
    }

    private GrpcClient client(String role) {
        var user = Optional.of(SimulatedUsers.ADMIN).filter(_ -> stage.has(Fault.USERS));
        return new GrpcClient(stage.cluster, new NodeId("sessions"), role + "-" + round, user);
    }

    private Message annotated() {
        var message = GrpcProducer.message(
                TOPIC,
                "annotated-" + round,
                system -> system.setTag("fragile")
                        .addKeys("north")
                        .addKeys("south")
                        .setTraceContext("00-trace"));
        return message.toBuilder().putUserProperties("weight", "3 kg").build();
    }

    /// Compresses the body as remoting producers do, and returns the message's offset id.
    private String sendCompressed(byte[] body) {
        var packed = new byte[body.length];
        try (var deflater = new Deflater()) {
            deflater.setInput(body);
            deflater.finish();
            var draft = new SendProtocol.Draft("compressed-" + round, Arrays.copyOf(packed, deflater.deflate(packed)));
            var send = SendProtocol.request(new SendProtocol.Load(queue, List.of(draft)), 1, 0);
            var response = remoting.succeed(
                    queue.broker(), ClientRequests.with(send, "f", Integer.toString(MessageSysFlag.COMPRESSED)));
            return Objects.requireNonNull(response.fields().get("msgId"));
        }
    }

    private GrpcClient consume() {
        var client = client("consumer");
        var source = new GrpcConsumer.Source(GROUP, TOPIC, true);
        new GrpcConsumer(client, source, this::receive, stage.reporter("version 5 clients"))
                .start(command -> handleCommand(client, command));
        stage.await("a version 5 consumer acknowledges both messages", () -> acknowledged.size() >= 2);
        // Wait for the other nodes to learn of the consumer.
        stage.pass(1_000);
        return client;
    }

    private void receive(GrpcConsumer consumer, List<Message> messages) {
        for (var message : messages) received.put(id(message), message);
        consumer.acknowledge(messages, accepted -> accepted.forEach(message -> acknowledged.add(id(message))));
    }

    private void checkReceived(Message annotated, byte[] body) {
        stage.expect(
                "only valid, new messages are delivered",
                received.keySet(),
                Set.of(id(annotated), "compressed-" + round));
        var messages = List.copyOf(received.values());
        stage.expect("a message keeps its properties", properties(messages.getFirst()), properties(annotated));
        stage.expect("a compressed body is inflated", messages.getLast().getBody(), ByteString.copyFrom(body));
    }

    private static List<Object> properties(Message message) {
        var system = message.getSystemProperties();
        return List.of(
                system.getTag(),
                system.getKeysList(),
                system.getTraceContext(),
                message.getUserPropertiesOrDefault("weight", ""));
    }

    /// Responds to a telemetry command. Message verification succeeds in even rounds and fails in odd ones.
    private void handleCommand(GrpcClient client, TelemetryCommand command) {
        var reply = TelemetryCommand.newBuilder().setStatus(Statuses.OK);
        if (command.hasPrintThreadStackTraceCommand()) {
            reply.getThreadStackTraceBuilder()
                    .setNonce(command.getPrintThreadStackTraceCommand().getNonce())
                    .setThreadStackTrace(STACKS);
        } else if (command.hasVerifyMessageCommand()) {
            reply.getVerifyMessageResultBuilder()
                    .setNonce(command.getVerifyMessageCommand().getNonce());
            if (round % 2 != 0) reply.getStatusBuilder().setCode(Code.FAILED_TO_CONSUME_MESSAGE);
        } else {
            return;
        }
        client.reply(reply.build());
    }

    private void checkCommands(GrpcClient consumer, String messageId) {
        var info = command(RequestCode.GET_CONSUMER_RUNNING_INFO, consumer, "jstackEnable", "true");
        stage.expect("an operator gets a consumer's stack traces", info.text("jstack", ""), STACKS);
        var result = command(RequestCode.CONSUME_MESSAGE_DIRECTLY, consumer, "msgId", messageId);
        stage.expect(
                "an operator gets a listener's result",
                result.text("consumeResult", ""),
                round % 2 == 0 ? "CR_SUCCESS" : "CR_LATER");
    }

    private JsonObject command(int code, GrpcClient consumer, String name, String value) {
        var request = ClientRequests.of(code, "consumerGroup", GROUP, "clientId", consumer.id, name, value);
        // A client that spreads its calls has a session at every node, and only the node with its stream can
        // reach it.
        var node = consumer.sdk == GrpcClient.Sdk.RUST ? consumer.streamNode() : stage.any(stage.cluster.members());
        var response = remoting.call(node, request);
        stage.require(
                "a command reaches a consumer",
                response.code() == ResponseCode.SUCCESS,
                String.valueOf(response.remark()));
        return Json.readObject(response.body());
    }

    private static String id(Message message) {
        return message.getSystemProperties().getMessageId();
    }
}
