// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.grpc;

import io.trijet.grpc.wire.ClientType;
import io.trijet.grpc.wire.FilterType;
import io.trijet.grpc.wire.HeartbeatRequest;
import io.trijet.grpc.wire.Resource;
import io.trijet.grpc.wire.Settings;
import io.trijet.grpc.wire.SubscriptionEntry;
import io.trijet.protocol.body.ConsumeFrom;
import io.trijet.protocol.body.ConsumeType;
import io.trijet.protocol.body.ConsumerRegistration;
import io.trijet.protocol.body.Heartbeat;
import io.trijet.protocol.body.MessageModel;
import io.trijet.protocol.body.Subscription;
import java.util.List;
import java.util.Optional;

/// Builds the remoting heartbeats that register gRPC clients with the broker. Pure.
final class ClientHeartbeats {
    private ClientHeartbeats() {}

    /// From the settings on a telemetry stream. A producer's groups are named after its topics.
    static Heartbeat of(String clientId, Settings settings) {
        if (settings.hasPublishing()) {
            var topics = settings.getPublishing().getTopicsList().stream()
                    .map(Resource::getName)
                    .toList();
            return new Heartbeat(clientId, topics, List.of(), 0, false);
        }
        var subscriptions = settings.getSubscription().getSubscriptionsList().stream()
                .map(ClientHeartbeats::subscription)
                .toList();
        return consumer(
                clientId, settings.getClientType(), settings.getSubscription().getGroup(), subscriptions);
    }

    /// From the heartbeat of a client without a stream. Empty for a producer: it could not receive transaction checks.
    static Optional<Heartbeat> of(String clientId, HeartbeatRequest request) {
        return isOfConsumer(request)
                ? Optional.of(consumer(clientId, request.getClientType(), request.getGroup(), List.of()))
                : Optional.empty();
    }

    static boolean isOfConsumer(HeartbeatRequest request) {
        return request.getClientType() != ClientType.PRODUCER
                && !request.getGroup().getName().isBlank();
    }

    private static Heartbeat consumer(
            String clientId, ClientType type, Resource group, List<Subscription> subscriptions) {
        var registration = new ConsumerRegistration(
                group.getName(),
                type == ClientType.PUSH_CONSUMER ? ConsumeType.CONSUME_PASSIVELY : ConsumeType.CONSUME_ACTIVELY,
                MessageModel.CLUSTERING,
                ConsumeFrom.CONSUME_FROM_LAST_OFFSET,
                subscriptions);
        return new Heartbeat(clientId, List.of(), List.of(registration), 0, false);
    }

    private static Subscription subscription(SubscriptionEntry entry) {
        var filter = entry.getExpression();
        return Subscription.of(
                entry.getTopic().getName(),
                filter.getType() == FilterType.SQL ? "SQL92" : Subscription.TAG,
                filter.getExpression(),
                0);
    }
}
