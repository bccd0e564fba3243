// SPDX-License-Identifier: Apache-2.0
package io.trijet.session.call;

import static io.trijet.protocol.access.Action.GET;
import static io.trijet.protocol.access.Action.PUB;
import static io.trijet.protocol.access.Action.SUB;

import io.trijet.grpc.wire.AckMessageRequest;
import io.trijet.grpc.wire.ChangeInvisibleDurationRequest;
import io.trijet.grpc.wire.ClientType;
import io.trijet.grpc.wire.EndTransactionRequest;
import io.trijet.grpc.wire.ForwardMessageToDeadLetterQueueRequest;
import io.trijet.grpc.wire.HeartbeatRequest;
import io.trijet.grpc.wire.Message;
import io.trijet.grpc.wire.NotifyClientTerminationRequest;
import io.trijet.grpc.wire.QueryAssignmentRequest;
import io.trijet.grpc.wire.QueryRouteRequest;
import io.trijet.grpc.wire.RecallMessageRequest;
import io.trijet.grpc.wire.ReceiveMessageRequest;
import io.trijet.grpc.wire.Resource;
import io.trijet.grpc.wire.SendMessageRequest;
import io.trijet.grpc.wire.Settings;
import io.trijet.grpc.wire.TelemetryCommand;
import io.trijet.protocol.RequestPermissions;
import io.trijet.protocol.access.RequiredAccess;
import io.trijet.protocol.name.Names;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// The permissions that each gRPC request needs (RocketMQ: `DefaultAuthorizationContextBuilder`). Pure.
public final class CallPermissions {
    private CallPermissions() {}

    /// Returns the permissions that the request needs. Throws for a request type without a rule, so that a new call
    /// cannot be served unchecked.
    public static List<RequiredAccess> of(Object request) {
        return switch (request) {
            case QueryRouteRequest route ->
                List.of(RequestPermissions.toTopic(route.getTopic().getName(), PUB, SUB, GET));
            case TelemetryCommand command -> of(command.getSettings());
            case HeartbeatRequest beat -> isOfConsumer(beat) ? join(beat.getGroup()) : List.of();
            case NotifyClientTerminationRequest end ->
                end.getGroup().getName().isBlank() ? List.of() : join(end.getGroup());
            case SendMessageRequest send ->
                publish(send.getMessagesList().stream().map(Message::getTopic));
            case EndTransactionRequest end -> publish(Stream.of(end.getTopic()));
            case RecallMessageRequest recall -> publish(Stream.of(recall.getTopic()));
            case QueryAssignmentRequest query -> consume(query.getGroup(), query.getTopic());
            case ReceiveMessageRequest receive ->
                consume(receive.getGroup(), receive.getMessageQueue().getTopic());
            case AckMessageRequest ack -> consume(ack.getGroup(), ack.getTopic());
            case ChangeInvisibleDurationRequest change -> consume(change.getGroup(), change.getTopic());
            case ForwardMessageToDeadLetterQueueRequest forward -> consume(forward.getGroup(), forward.getTopic());
            default -> throw new IllegalArgumentException("no permissions are defined for " + request.getClass());
        };
    }

    public static boolean isOfConsumer(HeartbeatRequest request) {
        return request.getClientType() != ClientType.PRODUCER
                && !request.getGroup().getName().isBlank();
    }

    private static List<RequiredAccess> of(Settings settings) {
        if (!settings.hasSubscription()) return publish(settings.getPublishing().getTopicsList().stream());
        var needed = new ArrayList<>(join(settings.getSubscription().getGroup()));
        for (var entry : settings.getSubscription().getSubscriptionsList())
            needed.add(RequestPermissions.toTopic(entry.getTopic().getName(), SUB));
        return needed;
    }

    private static List<RequiredAccess> join(Resource group) {
        return List.of(RequestPermissions.toGroup(group.getName(), SUB));
    }

    /// Returns the permissions needed to send to the topics. As with remoting clients, a group's consumers may
    /// write to its retry topic.
    private static List<RequiredAccess> publish(Stream<Resource> topics) {
        return topics.map(Resource::getName)
                .distinct()
                .map(topic -> RequestPermissions.toTopic(topic, Names.isRetryTopic(topic) ? SUB : PUB))
                .toList();
    }

    private static List<RequiredAccess> consume(Resource group, Resource topic) {
        return RequestPermissions.toBoth(group.getName(), topic.getName(), SUB);
    }
}
