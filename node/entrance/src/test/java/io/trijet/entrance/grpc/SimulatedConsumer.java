// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Context;
import io.grpc.stub.StreamObserver;
import io.trijet.entrance.grpc.Receiving.Received;
import io.trijet.environment.Address;
import io.trijet.grpc.wire.AckMessageEntry;
import io.trijet.grpc.wire.AckMessageRequest;
import io.trijet.grpc.wire.AckMessageResponse;
import io.trijet.grpc.wire.Broker;
import io.trijet.grpc.wire.ChangeInvisibleDurationRequest;
import io.trijet.grpc.wire.ChangeInvisibleDurationResponse;
import io.trijet.grpc.wire.ClientType;
import io.trijet.grpc.wire.Code;
import io.trijet.grpc.wire.HeartbeatRequest;
import io.trijet.grpc.wire.HeartbeatResponse;
import io.trijet.grpc.wire.Message;
import io.trijet.grpc.wire.MessageQueue;
import io.trijet.grpc.wire.NotifyClientTerminationResponse;
import io.trijet.grpc.wire.ReceiveMessageRequest;
import io.trijet.grpc.wire.Resource;
import io.trijet.grpc.wire.Settings;
import io.trijet.grpc.wire.Subscription;
import io.trijet.grpc.wire.TelemetryCommand;
import io.trijet.protocol.SignedText;
import io.trijet.protocol.name.Language;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// One connection of a push consumer to one node of a `SimulatedGrpcCluster`.
final class SimulatedConsumer {
    private static final Resource GROUP =
            Resource.newBuilder().setName("workers").build();
    private static final Resource TOPIC =
            Resource.newBuilder().setName(SimulatedGrpcCluster.TOPIC).build();

    private final SimulatedGrpcCluster cluster;
    private final SimulatedGrpcCluster.Port port;
    private final GrpcConnection connection = new GrpcConnection();
    private final Caller caller;
    private final List<StreamObserver<TelemetryCommand>> streams = new ArrayList<>();

    SimulatedConsumer(SimulatedGrpcCluster cluster, int node, String user, String clientId, Address from) {
        this.cluster = cluster;
        port = cluster.port(node);
        var proof = Optional.of(new SignedText(user, "", ""));
        caller = new Caller(clientId, Language.JAVA, from, connection.in(Context.ROOT), false, proof);
    }

    /// Opens a telemetry stream and waits for the node's settings.
    SimulatedConsumer withStream() {
        var settings = Settings.newBuilder()
                .setClientType(ClientType.PUSH_CONSUMER)
                .setSubscription(Subscription.newBuilder().setGroup(GROUP));
        TelemetryCommand answer = cluster.call(reply -> {
            streams.add(port.sessions().open(caller, new CommandStream(observer(reply))));
            streams.getLast()
                    .onNext(TelemetryCommand.newBuilder().setSettings(settings).build());
        });
        assertThat(answer.hasSettings()).isTrue();
        return this;
    }

    private static StreamObserver<TelemetryCommand> observer(Consumer<TelemetryCommand> commands) {
        return new StreamObserver<>() {
            @Override
            public void onNext(TelemetryCommand command) {
                commands.accept(command);
            }

            @Override
            public void onError(Throwable why) {
                throw new AssertionError(why);
            }

            @Override
            public void onCompleted() {}
        };
    }

    void heartbeat() {
        var request = HeartbeatRequest.newBuilder()
                .setClientType(ClientType.PUSH_CONSUMER)
                .setGroup(GROUP)
                .build();
        HeartbeatResponse answer = cluster.call(reply -> port.sessions().heartbeat(request, caller, reply));
        assertThat(answer.getStatus().getCode()).isEqualTo(Code.OK);
    }

    /// Does not wait for messages.
    List<Message> receive() {
        var request = ReceiveMessageRequest.newBuilder()
                .setGroup(GROUP)
                .setMessageQueue(MessageQueue.newBuilder()
                        .setTopic(TOPIC)
                        .setBroker(Broker.newBuilder().setName(SimulatedGrpcCluster.BROKER)))
                .setBatchSize(16)
                .setAutoRenew(true)
                .setLongPollingTimeout(Times.duration(0))
                .build();
        Received received = cluster.call(reply -> port.receiving().receive(request, caller, reply));
        assertThat(received.status().getCode()).isIn(Code.OK, Code.MESSAGE_NOT_FOUND);
        return received.messages();
    }

    Code acknowledge(Message message) {
        var request = AckMessageRequest.newBuilder()
                .setGroup(GROUP)
                .setTopic(TOPIC)
                .addEntries(AckMessageEntry.newBuilder()
                        .setReceiptHandle(message.getSystemProperties().getReceiptHandle()))
                .build();
        AckMessageResponse answer = cluster.call(reply -> port.consuming().acknowledge(request, caller, reply));
        return answer.getStatus().getCode();
    }

    Code retryAfter(Message message, Duration delay) {
        var request = ChangeInvisibleDurationRequest.newBuilder()
                .setGroup(GROUP)
                .setTopic(TOPIC)
                .setReceiptHandle(message.getSystemProperties().getReceiptHandle())
                .setInvisibleDuration(Times.duration(delay.toMillis()))
                .build();
        ChangeInvisibleDurationResponse answer =
                cluster.call(reply -> port.consuming().changeTime(request, caller, reply));
        return answer.getStatus().getCode();
    }

    void terminate() {
        NotifyClientTerminationResponse answer =
                cluster.call(reply -> port.sessions().terminate(caller, reply));
        assertThat(answer.getStatus().getCode()).isEqualTo(Code.OK);
    }

    void endStreams() {
        streams.forEach(stream -> stream.onError(new IOException("connection reset")));
        streams.clear();
    }

    void disconnect() {
        endStreams();
        connection.closed();
    }
}
