// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import com.google.protobuf.ByteString;
import io.trijet.environment.NodeId;
import io.trijet.grpc.wire.Code;
import io.trijet.grpc.wire.EndTransactionRequest;
import io.trijet.grpc.wire.Message;
import io.trijet.grpc.wire.MessageType;
import io.trijet.grpc.wire.SendMessageRequest;
import io.trijet.grpc.wire.SendMessageResponse;
import io.trijet.grpc.wire.TransactionResolution;
import io.trijet.session.call.Times;
import io.trijet.session.send.SendQueues;
import io.trijet.simulation.checker.FloodSends;
import io.trijet.simulation.checker.SendOutcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// An asynchronous version 5 producer that sends on one connection without waiting for responses. In half of the runs
/// the node's transport also reads more slowly than the producer sends.
final class GrpcFlood {
    private static final List<FloodSends.Kind> KINDS =
            List.of(FloodSends.Kind.PLAIN, FloodSends.Kind.FIFO, FloodSends.Kind.BATCH, FloodSends.Kind.TRANSACTIONAL);

    final FloodSends sends = new FloodSends("grpc");

    private final ScenarioCluster stage;
    private final GrpcClient client;
    private final long readNanos;
    private final List<String> transactionIds = new ArrayList<>();
    private Optional<GrpcLine> line = Optional.empty();
    private long transportDelayNanos;
    private int openCalls;

    GrpcFlood(ScenarioCluster stage) {
        this.stage = stage;
        client = new GrpcClient(stage.cluster, new NodeId("flood"), "flood", Optional.empty());
        readNanos = stage.chance.nextBoolean() ? FloodScenario.PAUSE_NANOS : 0;
    }

    void send() {
        var send = sends.begin(stage.any(KINDS));
        var request = SendMessageRequest.newBuilder();
        for (var id : send.ids()) request.addMessages(message(send.kind(), id));
        openCalls++;
        transportDelayNanos += readNanos;
        client.after(transportDelayNanos, () -> {
            line = line.filter(GrpcLine::isOpen).or(client::connection);
            if (readNanos > 0) line.ifPresent(GrpcLine::reportBacklog);
            client.call(line, request.build(), GrpcClient.TIMEOUT_NANOS, answer -> answered(send, answer));
        });
    }

    boolean isIdle() {
        return openCalls == 0;
    }

    /// Commits the acknowledged half messages.
    void commit() {
        client.reconnect();
        for (var id : transactionIds) {
            var request = EndTransactionRequest.newBuilder()
                    .setTopic(GrpcConsumer.named(FloodScenario.TOPIC))
                    .setTransactionId(id)
                    .setResolution(TransactionResolution.COMMIT);
            stage.call("a commit succeeds after a flood", Code.OK, client, request);
        }
    }

    private Message message(FloodSends.Kind kind, String id) {
        var message = GrpcProducer.message(FloodScenario.TOPIC, id, system -> {
            system.setBornTimestamp(Times.point(ClientRequests.wallMillis(stage.world)));
            if (kind == FloodSends.Kind.FIFO) system.setMessageGroup("key");
            if (kind == FloodSends.Kind.TRANSACTIONAL) system.setMessageType(MessageType.TRANSACTION);
        });
        return message.toBuilder()
                .setBody(ByteString.copyFrom(MessageBodies.of(id, FloodScenario.BODY_BYTES)))
                .build();
    }

    private void answered(FloodSends.Send send, GrpcClient.Answer answer) {
        openCalls--;
        if (answer.parts().equals(SendQueues.BUSY)) {
            sends.ended(send, SendOutcome.FAIL);
            stage.cluster.situations().met(Situation.VERSION_5_SEND_SHED);
        } else if (answer.is(Code.OK)) {
            sends.ended(send, SendOutcome.OK);
            stage.cluster.situations().met(Situation.SEND_ACKNOWLEDGED);
            if (send.kind() == FloodSends.Kind.TRANSACTIONAL)
                for (var entry : ((SendMessageResponse) answer.parts().getFirst()).getEntriesList())
                    transactionIds.add(entry.getTransactionId());
        }
    }
}
