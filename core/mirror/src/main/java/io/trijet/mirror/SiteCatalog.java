// SPDX-License-Identifier: Apache-2.0
package io.trijet.mirror;

import io.trijet.protocol.CatalogPages;
import io.trijet.protocol.Fields;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.Accounts;
import io.trijet.protocol.body.ConsumeStats;
import io.trijet.protocol.body.GroupConfig;
import io.trijet.protocol.body.MessageQueue;
import io.trijet.protocol.body.NameList;
import io.trijet.protocol.body.TopicConfig;
import io.trijet.protocol.body.TopicRoute;
import io.trijet.protocol.json.Json;
import io.trijet.protocol.json.JsonValue;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/// Reads the topics and consumer groups of one cluster. Each read fails unless every broker name responds.
record SiteCatalog(SiteCalls calls) {
    /// Returns the configuration of every topic, by topic and broker name.
    CompletableFuture<SortedMap<String, SortedMap<String, TopicConfig>>> topics() {
        return byName(CatalogPages.Table.TOPICS, TopicConfig::fromJson);
    }

    /// Returns the configuration of every consumer group, by group and broker name.
    CompletableFuture<SortedMap<String, SortedMap<String, GroupConfig>>> groups() {
        return byName(CatalogPages.Table.GROUPS, GroupConfig::fromJson);
    }

    private <T> CompletableFuture<SortedMap<String, SortedMap<String, T>>> byName(
            CatalogPages.Table table, Function<JsonValue, T> decode) {
        var byName = new TreeMap<String, SortedMap<String, T>>();
        return onEach(broker -> pages(broker, table, decode)
                        .thenAccept(all -> all.forEach((name, one) -> byName.computeIfAbsent(name, _ -> new TreeMap<>())
                                .put(broker, one))))
                .thenApply(_ -> byName);
    }

    /// Returns whether the queue's id is beyond the read queues in the topic's route. Returns empty if the route
    /// lacks the broker name, which may only be down.
    CompletableFuture<Optional<Boolean>> isBeyondRoute(MessageQueue queue) {
        return calls.nameServer(
                calls.currentNameServer(),
                RequestCode.GET_ROUTEINFO_BY_TOPIC,
                Fields.of("topic", queue.topic(), "acceptStandardJsonOnly", "true"),
                response -> TopicRoute.fromJson(Json.read(response.body())).queues().stream()
                        .filter(counts -> counts.brokerName().equals(queue.brokerName()))
                        .findFirst()
                        .map(counts -> counts.readQueues() <= queue.queueId()));
    }

    /// Returns a topic's or group's counts of pending and lost messages; `field` is `topic` or `consumerGroup`.
    /// Returns empty if the broker does not support the request, or this user lacks the permission.
    CompletableFuture<Optional<Accounts>> accounts(String broker, String field, String name) {
        var call = new MirrorLink.Call(
                RequestCode.GET_ACCOUNTS,
                Fields.of(field, name, "bname", broker),
                Response.NO_BODY,
                SiteCalls.TIMEOUT_NANOS);
        return calls.leader(
                broker,
                call,
                Set.of(ResponseCode.REQUEST_CODE_NOT_SUPPORTED, ResponseCode.NO_PERMISSION),
                response -> response.code() == ResponseCode.SUCCESS
                        ? Optional.of(Accounts.fromJson(Json.readResponse(response.body())))
                        : Optional.empty());
    }

    private <T> CompletableFuture<SortedMap<String, T>> pages(
            String broker, CatalogPages.Table table, Function<JsonValue, T> decode) {
        var pages = new CatalogPages(table);
        return Steps.until(() -> calls.leader(broker, table.code(), pages.nextRequest(), response -> {
            pages.add(response);
            return pages.isComplete() ? Optional.of(pages.entries(decode)) : Optional.empty();
        }));
    }

    /// Returns the group's progress in every queue that a broker reports. A broker that does not know the group
    /// contributes nothing.
    CompletableFuture<SortedMap<MessageQueue, ConsumeStats.Progress>> progress(String group) {
        var queues = new TreeMap<MessageQueue, ConsumeStats.Progress>();
        return onEach(broker -> Steps.orIf(
                        calls.leader(
                                broker,
                                RequestCode.GET_CONSUME_STATS,
                                Fields.builder().add("consumerGroup", group),
                                response -> {
                                    queues.putAll(ConsumeStats.fromJson(Json.readResponse(response.body()))
                                            .queues());
                                    return true;
                                }),
                        SiteException.Kind.NOT_FOUND,
                        false))
                .thenApply(_ -> queues);
    }

    /// Returns the groups that consume the topic, or have offsets in it.
    CompletableFuture<List<String>> groupsOf(String topic) {
        return onEach(broker -> calls.leader(
                        broker,
                        RequestCode.QUERY_TOPIC_CONSUME_BY_WHO,
                        Fields.builder().add("topic", topic),
                        response -> NameList.fromJson("groupList", Json.read(response.body()))
                                .names()))
                .thenApply(each -> each.stream().flatMap(List::stream).toList());
    }

    /// Returns whether the group has a consumer on any shard. Brokers respond with an error if it has none.
    CompletableFuture<Boolean> hasConsumers(String group) {
        var none = Set.of(
                ResponseCode.SYSTEM_ERROR, ResponseCode.CONSUMER_NOT_ONLINE, ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST);
        return onEach(broker -> calls.leader(
                        broker,
                        new MirrorLink.Call(
                                RequestCode.GET_CONSUMER_LIST_BY_GROUP,
                                Fields.of("consumerGroup", group, "bname", broker),
                                Response.NO_BODY,
                                SiteCalls.TIMEOUT_NANOS),
                        none,
                        response -> response.code() == ResponseCode.SUCCESS
                                && !NameList.fromJson("consumerIdList", Json.read(response.body()))
                                        .names()
                                        .isEmpty()))
                .thenApply(each -> each.contains(true));
    }

    <T> CompletableFuture<List<T>> onEach(Function<String, CompletableFuture<T>> ask) {
        return calls.brokerNames().thenCompose(brokers -> Steps.all(brokers, ask));
    }
}
