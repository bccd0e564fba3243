// SPDX-License-Identifier: Apache-2.0
package io.trijet.session.client;

import io.trijet.grpc.wire.ClientType;
import io.trijet.grpc.wire.FilterType;
import io.trijet.grpc.wire.ReceiveMessageRequest;
import io.trijet.grpc.wire.Resource;
import io.trijet.grpc.wire.Settings;
import io.trijet.grpc.wire.SubscriptionEntry;
import io.trijet.protocol.body.ConsumeFrom;
import io.trijet.protocol.body.ConsumeType;
import io.trijet.protocol.body.ConsumerRegistration;
import io.trijet.protocol.body.Heartbeat;
import io.trijet.protocol.body.MessageModel;
import io.trijet.protocol.body.Subscription;
import java.util.ArrayList;
import java.util.List;

/// Builds the remoting heartbeats that register gRPC clients with the broker. Pure.
final class ClientHeartbeats {
    private ClientHeartbeats() {}

    /// Builds a heartbeat from the settings on a telemetry stream. A producer's groups are named after its topics.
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

    /// Builds a heartbeat for a consumer that has no telemetry stream to this node.
    static Heartbeat of(String clientId, ClientType type, Resource group) {
        return consumer(clientId, type, group, List.of());
    }

    /// Returns the heartbeat with a subscription to the request's topic added. Returns it unchanged if it already
    /// has one, or is for a different consumer group.
    static Heartbeat subscribed(Heartbeat before, ReceiveMessageRequest request) {
        if (before.consumers().isEmpty()) return before;
        var known = before.consumers().getFirst();
        var topic = request.getMessageQueue().getTopic();
        boolean isNew = known.group().equals(request.getGroup().getName())
                && known.subscriptions().stream().noneMatch(each -> each.topic().equals(topic.getName()));
        if (!isNew) return before;
        var all = new ArrayList<>(known.subscriptions());
        all.add(subscription(SubscriptionEntry.newBuilder()
                .setTopic(topic)
                .setExpression(request.getFilterExpression())
                .build()));
        var changed = new ConsumerRegistration(known.group(), known.type(), known.model(), known.from(), all);
        return new Heartbeat(before.clientId(), List.of(), List.of(changed), 0, false);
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
