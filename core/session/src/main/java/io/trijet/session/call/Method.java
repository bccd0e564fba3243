// SPDX-License-Identifier: Apache-2.0
package io.trijet.session.call;

import com.google.protobuf.Message;
import io.trijet.grpc.health.HealthCheckRequest;
import io.trijet.grpc.health.HealthCheckResponse;
import io.trijet.grpc.reflection.ServerReflectionRequest;
import io.trijet.grpc.reflection.ServerReflectionResponse;
import io.trijet.grpc.wire.AckMessageRequest;
import io.trijet.grpc.wire.AckMessageResponse;
import io.trijet.grpc.wire.ChangeInvisibleDurationRequest;
import io.trijet.grpc.wire.ChangeInvisibleDurationResponse;
import io.trijet.grpc.wire.EndTransactionRequest;
import io.trijet.grpc.wire.EndTransactionResponse;
import io.trijet.grpc.wire.ForwardMessageToDeadLetterQueueRequest;
import io.trijet.grpc.wire.ForwardMessageToDeadLetterQueueResponse;
import io.trijet.grpc.wire.HeartbeatRequest;
import io.trijet.grpc.wire.HeartbeatResponse;
import io.trijet.grpc.wire.NotifyClientTerminationRequest;
import io.trijet.grpc.wire.NotifyClientTerminationResponse;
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
import io.trijet.grpc.wire.Status;
import io.trijet.grpc.wire.TelemetryCommand;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// The calls that the gRPC port serves, with the types of their messages.
public enum Method {
    QUERY_ROUTE(QueryRouteRequest.getDefaultInstance(), QueryRouteResponse.getDefaultInstance()),
    HEARTBEAT(HeartbeatRequest.getDefaultInstance(), HeartbeatResponse.getDefaultInstance()),
    SEND_MESSAGE(SendMessageRequest.getDefaultInstance(), SendMessageResponse.getDefaultInstance()),
    QUERY_ASSIGNMENT(QueryAssignmentRequest.getDefaultInstance(), QueryAssignmentResponse.getDefaultInstance()),
    RECEIVE_MESSAGE(ReceiveMessageRequest.getDefaultInstance(), ReceiveMessageResponse.getDefaultInstance()),
    ACK_MESSAGE(AckMessageRequest.getDefaultInstance(), AckMessageResponse.getDefaultInstance()),
    FORWARD_MESSAGE_TO_DEAD_LETTER_QUEUE(
            ForwardMessageToDeadLetterQueueRequest.getDefaultInstance(),
            ForwardMessageToDeadLetterQueueResponse.getDefaultInstance()),
    END_TRANSACTION(EndTransactionRequest.getDefaultInstance(), EndTransactionResponse.getDefaultInstance()),
    TELEMETRY(TelemetryCommand.getDefaultInstance(), TelemetryCommand.getDefaultInstance()),
    NOTIFY_CLIENT_TERMINATION(
            NotifyClientTerminationRequest.getDefaultInstance(), NotifyClientTerminationResponse.getDefaultInstance()),
    CHANGE_INVISIBLE_DURATION(
            ChangeInvisibleDurationRequest.getDefaultInstance(), ChangeInvisibleDurationResponse.getDefaultInstance()),
    RECALL_MESSAGE(RecallMessageRequest.getDefaultInstance(), RecallMessageResponse.getDefaultInstance()),
    CHECK(HealthCheckRequest.getDefaultInstance(), HealthCheckResponse.getDefaultInstance()),
    WATCH(HealthCheckRequest.getDefaultInstance(), HealthCheckResponse.getDefaultInstance()),
    SERVER_REFLECTION_INFO(ServerReflectionRequest.getDefaultInstance(), ServerReflectionResponse.getDefaultInstance());

    private static final Map<String, Method> BY_PATH = byPath();

    @SuppressWarnings("ImmutableEnumChecker") // Protobuf messages are immutable.
    private final Message request;

    @SuppressWarnings("ImmutableEnumChecker")
    private final Message response;

    Method(Message request, Message response) {
        this.request = request;
        this.response = response;
    }

    private static Map<String, Method> byPath() {
        var all = new HashMap<String, Method>();
        for (var method : values()) all.put(method.path(), method);
        all.put(SERVER_REFLECTION_INFO.path().replace(".v1.", ".v1alpha."), SERVER_REFLECTION_INFO);
        return Map.copyOf(all);
    }

    /// Returns the method with this HTTP path, if any.
    public static Optional<Method> at(String path) {
        return Optional.ofNullable(BY_PATH.get(path));
    }

    /// Returns the first method that accepts this type of request.
    public static Method of(Message request) {
        return Stream.of(values())
                .filter(method -> method.request.getClass().isInstance(request))
                .findFirst()
                .orElseThrow();
    }

    public String path() {
        var service = request.getDescriptorForType().getFile().getServices().getFirst();
        var method = service.getMethods().stream()
                .filter(each -> each.getName().equalsIgnoreCase(name().replace("_", "")))
                .findFirst()
                .orElseThrow();
        return "/" + service.getFullName() + "/" + method.getName();
    }

    /// Returns the default instance of the request type.
    public Message request() {
        return request;
    }

    /// Returns the default instance of the response type.
    public Message response() {
        return response;
    }

    /// Returns whether the client sends a stream of requests.
    public boolean isStream() {
        return this == TELEMETRY || this == SERVER_REFLECTION_INFO;
    }

    /// Returns whether the method belongs to RocketMQ's messaging service. The others are standard gRPC services,
    /// which need neither a client id nor a user.
    public boolean isMessaging() {
        return this != CHECK && this != WATCH && this != SERVER_REFLECTION_INFO;
    }

    /// Ends a call with this status. Unary and receive calls return it in the response message, where RocketMQ
    /// clients expect it. The telemetry stream and the standard gRPC services end with a gRPC error instead.
    public void reject(Responder responder, Status status) {
        if (isStream() || !isMessaging()) {
            responder.abort(Abort.of(status.getCode()), status.getMessage());
            return;
        }
        var field = response.getDescriptorForType().findFieldByName("status");
        responder.finish(
                List.of(response.newBuilderForType().setField(field, status).build()));
    }
}
