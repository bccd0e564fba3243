// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.admin;

import io.trijet.protocol.AdminRequest;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.BrokerStats;
import io.trijet.shard.feature.Feature;
import io.trijet.shard.index.MessageArrivals;
import io.trijet.shard.request.Exchange;
import io.trijet.shard.request.RequestHandlers;
import io.trijet.shard.statistics.TrafficKind;
import io.trijet.shard.statistics.TrafficStatistics;
import io.trijet.storage.index.QueueKey;
import java.util.Optional;

/// Handles queries for traffic statistics over the last minute, hour and day, by the names and keys of RocketMQ's
/// `BrokerStatsManager` (315), as sent by `statsAll`, the Dashboard and the exporter. Owned by the shard's lane.
public final class StatisticsHandler implements Feature {
    private final TrafficStatistics statistics;
    private final String cluster;

    public StatisticsHandler(TrafficStatistics statistics, String cluster, MessageArrivals arrivals) {
        this.statistics = statistics;
        this.cluster = cluster;
        arrivals.onTopicDeleted(statistics::topicDeleted);
    }

    @Override
    public void install(RequestHandlers handlers) {
        handlers.on(AdminRequest.BrokerStatsOf.class, this::answer);
    }

    private void answer(AdminRequest.BrokerStatsOf request, Exchange exchange) {
        var found = find(request.name(), request.key());
        if (found.isPresent()) {
            exchange.answer(Response.ok(found.get().encode()));
        } else {
            exchange.reject(
                    ResponseCode.SYSTEM_ERROR,
                    "no statistic " + request.name() + " for " + request.key()
                            + ": nothing was counted in the last 24 hours");
        }
    }

    /// Looks up a statistic. `key` is `topic`, `topic@group`, `queue@topic@group` or the cluster's name; names
    /// cannot contain `@`.
    private Optional<BrokerStats> find(String name, String key) {
        var parts = key.split("@", -1);
        return switch (parts.length) {
            case 1 -> ofTopicOrBroker(name, key);
            case 2 -> ofGroup(name, parts[0], parts[1]);
            case 3 -> ofQueue(name, parts[0], parts[1], parts[2]);
            default -> Optional.empty();
        };
    }

    private Optional<BrokerStats> ofTopicOrBroker(String name, String key) {
        return switch (name) {
            case "TOPIC_PUT_NUMS" -> statistics.ofTopic(key, TrafficKind.MESSAGES);
            case "TOPIC_PUT_SIZE" -> statistics.ofTopic(key, TrafficKind.BYTES);
            default -> key.equals(cluster) ? ofBroker(name) : Optional.empty();
        };
    }

    private Optional<BrokerStats> ofBroker(String name) {
        return switch (name) {
            case "BROKER_PUT_NUMS" -> Optional.of(statistics.ofPut(true));
            case "BROKER_GET_NUMS" -> Optional.of(statistics.ofGot(true));
            case "BROKER_PUT_NUMS_WITHOUT_SYSTEM_TOPIC" -> Optional.of(statistics.ofPut(false));
            case "BROKER_GET_NUMS_WITHOUT_SYSTEM_TOPIC" -> Optional.of(statistics.ofGot(false));
            default -> Optional.empty();
        };
    }

    private Optional<BrokerStats> ofGroup(String name, String topic, String group) {
        return switch (name) {
            case "GROUP_GET_NUMS" -> statistics.ofConsumer(group, topic, TrafficKind.MESSAGES);
            case "GROUP_GET_SIZE" -> statistics.ofConsumer(group, topic, TrafficKind.BYTES);
            case "GROUP_GET_LATENCY" -> statistics.ofConsumer(group, topic, TrafficKind.MILLIS);
            case "SNDBCK_PUT_NUMS" -> statistics.ofSentBack(group, topic);
            default -> Optional.empty();
        };
    }

    private Optional<BrokerStats> ofQueue(String name, String queueId, String topic, String group) {
        boolean isQueue = name.equals("GROUP_GET_LATENCY") && queueId.matches("[0-9]{1,9}");
        return isQueue
                ? statistics.ofConsumer(group, new QueueKey(topic, Integer.parseInt(queueId)), TrafficKind.MILLIS)
                : Optional.empty();
    }
}
