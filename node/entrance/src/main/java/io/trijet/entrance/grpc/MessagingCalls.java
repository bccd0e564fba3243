// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.grpc;

import io.grpc.stub.StreamObserver;
import io.trijet.grpc.wire.AckMessageRequest;
import io.trijet.grpc.wire.AckMessageResponse;
import io.trijet.grpc.wire.Assignment;
import io.trijet.grpc.wire.ChangeInvisibleDurationRequest;
import io.trijet.grpc.wire.ChangeInvisibleDurationResponse;
import io.trijet.grpc.wire.EndTransactionRequest;
import io.trijet.grpc.wire.EndTransactionResponse;
import io.trijet.grpc.wire.ForwardMessageToDeadLetterQueueRequest;
import io.trijet.grpc.wire.ForwardMessageToDeadLetterQueueResponse;
import io.trijet.grpc.wire.HeartbeatRequest;
import io.trijet.grpc.wire.HeartbeatResponse;
import io.trijet.grpc.wire.MessageQueue;
import io.trijet.grpc.wire.MessagingServiceGrpc;
import io.trijet.grpc.wire.NotifyClientTerminationRequest;
import io.trijet.grpc.wire.NotifyClientTerminationResponse;
import io.trijet.grpc.wire.Permission;
import io.trijet.grpc.wire.QueryAssignmentRequest;
import io.trijet.grpc.wire.QueryAssignmentResponse;
import io.trijet.grpc.wire.QueryRouteRequest;
import io.trijet.grpc.wire.QueryRouteResponse;
import io.trijet.grpc.wire.RecallMessageRequest;
import io.trijet.grpc.wire.RecallMessageResponse;
import io.trijet.grpc.wire.ReceiveMessageRequest;
import io.trijet.grpc.wire.ReceiveMessageResponse;
import io.trijet.grpc.wire.SendMessageRequest;
import io.trijet.grpc.wire.SendMessageResponse;
import io.trijet.grpc.wire.TelemetryCommand;
import io.trijet.protocol.body.QueueCounts;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/// Every call of RocketMQ's version 5 clients, passed on to whoever answers it. Any thread.
final class MessagingCalls extends MessagingServiceGrpc.MessagingServiceImplBase {
    /// As a queue id: all queues of the broker name.
    private static final int ALL_QUEUES = -1;

    private final Routes routes;
    private final Sessions sessions;
    private final Producing producing;
    private final Receiving receiving;
    private final Consuming consuming;
    private final LongSupplier wallMillis;

    MessagingCalls(
            Routes routes,
            Sessions sessions,
            Producing producing,
            Receiving receiving,
            Consuming consuming,
            LongSupplier wallMillis) {
        this.routes = routes;
        this.sessions = sessions;
        this.producing = producing;
        this.receiving = receiving;
        this.consuming = consuming;
        this.wallMillis = wallMillis;
    }

    private static <A> Consumer<A> only(StreamObserver<A> reply) {
        Replies.dropWhenGone(reply);
        return answer -> {
            reply.onNext(answer);
            reply.onCompleted();
        };
    }

    @Override
    public void queryRoute(QueryRouteRequest request, StreamObserver<QueryRouteResponse> reply) {
        routes.query(request, Caller.current(), only(reply));
    }

    @Override
    public StreamObserver<TelemetryCommand> telemetry(StreamObserver<TelemetryCommand> stream) {
        return sessions.open(Caller.current(), new CommandStream(stream));
    }

    @Override
    public void heartbeat(HeartbeatRequest request, StreamObserver<HeartbeatResponse> reply) {
        sessions.heartbeat(request, Caller.current(), only(reply));
    }

    @Override
    public void notifyClientTermination(
            NotifyClientTerminationRequest request, StreamObserver<NotifyClientTerminationResponse> reply) {
        sessions.terminate(Caller.current(), only(reply));
    }

    @Override
    public void sendMessage(SendMessageRequest request, StreamObserver<SendMessageResponse> reply) {
        producing.send(request, Caller.current(), only(reply));
    }

    @Override
    public void endTransaction(EndTransactionRequest request, StreamObserver<EndTransactionResponse> reply) {
        producing.endTransaction(request, Caller.current(), only(reply));
    }

    @Override
    public void recallMessage(RecallMessageRequest request, StreamObserver<RecallMessageResponse> reply) {
        producing.recall(request, Caller.current(), only(reply));
    }

    /// Every consumer takes from all queues: nothing has to be shared out.
    @Override
    public void queryAssignment(QueryAssignmentRequest request, StreamObserver<QueryAssignmentResponse> reply) {
        var caller = Caller.current();
        var whenKnown = only(reply);
        routes.queuesOf(request.getTopic().getName(), caller, found -> {
            var response = QueryAssignmentResponse.newBuilder().setStatus(found.status());
            var endpoints = routes.endpoints(caller, request.getEndpoints());
            found.queues().stream()
                    .filter(each -> io.trijet.protocol.Permission.isReadable(each.permission()))
                    .map(QueueCounts::brokerName)
                    .forEach(broker -> response.addAssignments(Assignment.newBuilder()
                            .setMessageQueue(MessageQueue.newBuilder()
                                    .setTopic(request.getTopic())
                                    .setId(ALL_QUEUES)
                                    .setPermission(Permission.READ_WRITE)
                                    .setBroker(Routes.broker(broker, endpoints)))));
            whenKnown.accept(response.build());
        });
    }

    @Override
    public void receiveMessage(ReceiveMessageRequest request, StreamObserver<ReceiveMessageResponse> reply) {
        Replies.dropWhenGone(reply);
        receiving.receive(request, Caller.current(), received -> {
            reply.onNext(ReceiveMessageResponse.newBuilder()
                    .setStatus(received.status())
                    .build());
            for (var message : received.messages())
                reply.onNext(
                        ReceiveMessageResponse.newBuilder().setMessage(message).build());
            reply.onNext(ReceiveMessageResponse.newBuilder()
                    .setDeliveryTimestamp(Times.point(wallMillis.getAsLong()))
                    .build());
            reply.onCompleted();
        });
    }

    @Override
    public void ackMessage(AckMessageRequest request, StreamObserver<AckMessageResponse> reply) {
        consuming.acknowledge(request, Caller.current(), only(reply));
    }

    @Override
    public void changeInvisibleDuration(
            ChangeInvisibleDurationRequest request, StreamObserver<ChangeInvisibleDurationResponse> reply) {
        consuming.changeTime(request, Caller.current(), only(reply));
    }

    @Override
    public void forwardMessageToDeadLetterQueue(
            ForwardMessageToDeadLetterQueueRequest request,
            StreamObserver<ForwardMessageToDeadLetterQueueResponse> reply) {
        consuming.bury(request, Caller.current(), only(reply));
    }
}
