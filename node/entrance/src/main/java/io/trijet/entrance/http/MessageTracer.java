// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.http;

import io.trijet.api.answer.ConsolePages;
import io.trijet.api.answer.MessageDelivery;
import io.trijet.api.answer.MessagePage.FoundMessage;
import io.trijet.protocol.message.MessageId;
import io.trijet.protocol.message.StoredMessage;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.Collectors;

/// Traces one stored message for the console: which replicas have it, and which consumer groups received it.
record MessageTracer(NodeQueries node, ClusterQueries cluster, MessageLookup lookup, ConsumerGroups consumers) {
    StoredMessage find(String id) {
        return Problem.checked(
                        "specify a message id that contains a position (offsetMsgId)",
                        () -> cluster.find(MessageId.parse(id).physicalOffset()))
                .orElseThrow(() -> new Problem(
                        404, "No such message", "message not found: " + id, "retention may have deleted it"));
    }

    MessageDelivery.Trace trace(String id) {
        var stored = find(id);
        int number = ClusterQueries.shardOf(stored.physicalOffset());
        var message =
                MessageRow.of(stored, number, cluster.shardName(number), 0).message();
        var view = node.requiredView();
        long position = MessageId.parse(id).position();
        // A node lists itself even in a shard of which it has no replica.
        var replicas =
                MemberFigures.page(cluster, view, node.health(), List.of()).shards().get(number).replicas().stream()
                        .filter(replica -> cluster.isKept(message.brokerName())
                                || !replica.node().equals(view.self().name()))
                        .collect(Collectors.partitioningBy(
                                replica -> replica.end().orElse(0L) > position,
                                Collectors.mapping(ConsolePages.Copy::node, Collectors.toList())));
        var groups = new TopicGroups(node, cluster).of(view, message.topic());
        var deliveries = groups.consumers().stream()
                .map(ConsolePages.TopicConsumer::consumer)
                .map(group -> delivery(group, message))
                .toList();
        return new MessageDelivery.Trace(
                replicas.getOrDefault(true, List.of()),
                replicas.getOrDefault(false, List.of()),
                deliveries,
                groups.missingShards());
    }

    private MessageDelivery delivery(String group, FoundMessage message) {
        try {
            return MessageDelivery.trace(
                    consumers.one(group),
                    message,
                    (topic, key) -> lookup.withKey(topic, key, _ -> true).stream()
                            .map(MessageRow::message)
                            .toList());
        } catch (Problem _) {
            return MessageDelivery.of(group, OptionalLong.empty(), message);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return MessageDelivery.of(group, OptionalLong.empty(), message);
        }
    }
}
