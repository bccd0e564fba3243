// SPDX-License-Identifier: Apache-2.0
package io.trijet.session;

import static io.trijet.session.GrpcRequests.GROUP;
import static io.trijet.session.GrpcRequests.TOPIC;

import com.google.protobuf.Message;
import com.google.protobuf.MessageLite;
import io.trijet.broker.SimulatedBroker;
import io.trijet.fuzz.input.FuzzTarget;
import io.trijet.grpc.health.HealthCheckRequest;
import io.trijet.grpc.reflection.ServerReflectionRequest;
import io.trijet.grpc.wire.AckMessageEntry;
import io.trijet.grpc.wire.AckMessageRequest;
import io.trijet.grpc.wire.ChangeInvisibleDurationRequest;
import io.trijet.grpc.wire.ClientType;
import io.trijet.grpc.wire.EndTransactionRequest;
import io.trijet.grpc.wire.FilterType;
import io.trijet.grpc.wire.ForwardMessageToDeadLetterQueueRequest;
import io.trijet.grpc.wire.HeartbeatRequest;
import io.trijet.grpc.wire.MessageType;
import io.trijet.grpc.wire.NotifyClientTerminationRequest;
import io.trijet.grpc.wire.QueryAssignmentRequest;
import io.trijet.grpc.wire.QueryRouteRequest;
import io.trijet.grpc.wire.RecallMessageRequest;
import io.trijet.grpc.wire.ReceiveMessageResponse;
import io.trijet.grpc.wire.SendMessageResponse;
import io.trijet.grpc.wire.SendResultEntry;
import io.trijet.grpc.wire.TransactionResolution;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Permission;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.message.RecallHandle;
import io.trijet.session.call.Method;
import io.trijet.session.call.Times;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Fuzzes the gRPC port and the broker behind it with calls from one client: each must get a response, and nothing may
/// throw.
///
/// ```
/// input:  ( method (1) | length (2) | request )...
/// ```
public final class CallAttack implements FuzzTarget {
    private static final int HEAD_BYTES = 3;
    private static final int MAX_CALLS = 8;
    private static final List<Method> METHODS = List.of(Method.values());

    @Override
    public void attack(byte[] input) {
        answers(input);
    }

    /// Runs the calls in the input against a new broker, and returns the response messages of the last call.
    private static List<MessageLite> answers(byte[] input) {
        var broker = new SimulatedBroker();
        var topic = Fields.builder()
                .add("topic", TOPIC.getName())
                .add("readQueueNums", 2)
                .add("writeQueueNums", 2)
                .add("perm", Permission.READ_WRITE);
        broker.request(RequestCode.UPDATE_AND_CREATE_TOPIC, topic.build(), "");
        var client = new SimulatedGrpcClient(broker);
        var calls = ByteBuffer.wrap(input);
        List<MessageLite> last = List.of();
        for (int count = 0; count < MAX_CALLS && calls.remaining() >= HEAD_BYTES; count++) {
            var method = METHODS.get(Byte.toUnsignedInt(calls.get()) % METHODS.size());
            var request = new byte[Math.min(calls.getChar(), calls.remaining())];
            calls.get(request);
            last = client.call(method, request);
        }
        broker.pass(Duration.ofSeconds(1));
        return last;
    }

    private static byte[] input(Message... requests) {
        var input = new ByteArrayOutputStream();
        for (var request : requests) {
            input.write(METHODS.indexOf(Method.of(request)));
            input.writeBytes(ByteBuffer.allocate(2)
                    .putChar((char) request.getSerializedSize())
                    .array());
            input.writeBytes(request.toByteArray());
        }
        return input.toByteArray();
    }

    @Override
    public List<byte[]> seeds() {
        var seeds = new ArrayList<>(consumerSeeds());
        seeds.addAll(producerSeeds());
        seeds.add(input(
                QueryRouteRequest.newBuilder().setTopic(TOPIC).build(),
                QueryAssignmentRequest.newBuilder()
                        .setTopic(TOPIC)
                        .setGroup(GROUP)
                        .build()));
        seeds.add(input(
                HealthCheckRequest.getDefaultInstance(),
                ServerReflectionRequest.newBuilder()
                        .setFileContainingSymbol("apache.rocketmq.v2.Code")
                        .build()));
        return seeds;
    }

    /// Returns the seeds for consumer calls. They use a real receipt handle, which is the same in every run.
    private static List<byte[]> consumerSeeds() {
        var send = GrpcRequests.send(system -> system);
        var receive = GrpcRequests.receive(GROUP.getName(), FilterType.SQL, "n > 0");
        var handle = ((ReceiveMessageResponse) answers(input(send, receive)).get(1))
                .getMessage()
                .getSystemProperties()
                .getReceiptHandle();
        var entry = AckMessageEntry.newBuilder().setReceiptHandle(handle);
        var ack = AckMessageRequest.newBuilder()
                .setGroup(GROUP)
                .setTopic(TOPIC)
                .addEntries(entry)
                .addEntries(entry);
        var change = ChangeInvisibleDurationRequest.newBuilder()
                .setGroup(GROUP)
                .setTopic(TOPIC)
                .setReceiptHandle(handle)
                .setInvisibleDuration(Times.duration(500));
        var deadLetter = ForwardMessageToDeadLetterQueueRequest.newBuilder()
                .setGroup(GROUP)
                .setTopic(TOPIC)
                .setReceiptHandle(handle);
        return List.of(
                input(send, receive, ack.build()),
                input(send, receive, change.build()),
                input(send, receive, deadLetter.build()),
                input(
                        GrpcRequests.consumerSettings(),
                        send,
                        receive.toBuilder().setAutoRenew(true).build(),
                        HeartbeatRequest.newBuilder()
                                .setGroup(GROUP)
                                .setClientType(ClientType.PUSH_CONSUMER)
                                .build(),
                        NotifyClientTerminationRequest.newBuilder()
                                .setGroup(GROUP)
                                .build()));
    }

    private static List<byte[]> producerSeeds() {
        var half = GrpcRequests.send(system -> system.setMessageType(MessageType.TRANSACTION));
        var commit = EndTransactionRequest.newBuilder()
                .setTopic(TOPIC)
                .setMessageId("0A0B")
                .setTransactionId(sent(half).getTransactionId())
                .setResolution(TransactionResolution.COMMIT);
        var recall = RecallMessageRequest.newBuilder()
                .setTopic(TOPIC)
                .setRecallHandle(new RecallHandle(TOPIC.getName(), SimulatedBroker.NAME, 1, "0A0B").encode());
        return List.of(
                input(half, commit.build(), GrpcRequests.producerSettings()),
                input(GrpcRequests.send(system -> system.setDeliveryTimestamp(Times.point(1))), recall.build()),
                input(GrpcRequests.send(system -> system.setMessageGroup("order"))));
    }

    private static SendResultEntry sent(Message send) {
        return ((SendMessageResponse) answers(input(send)).getFirst()).getEntries(0);
    }
}
