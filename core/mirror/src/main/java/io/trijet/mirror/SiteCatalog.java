// SPDX-License-Identifier: Apache-2.0
package io.trijet.mirror;

import io.trijet.protocol.CatalogPages;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Permission;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.ConsumeStats;
import io.trijet.protocol.body.GroupConfig;
import io.trijet.protocol.body.MessageQueue;
import io.trijet.protocol.body.NameList;
import io.trijet.protocol.body.TopicConfig;
import io.trijet.protocol.json.Json;
import io.trijet.protocol.json.JsonValue;
import io.trijet.protocol.name.Names;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/// Requests for the topics and consumer groups of one cluster. Each fails unless every broker name responds.
record SiteCatalog(SiteCalls calls) {
    /// Each topic by name, as each broker name has it that does.
    CompletableFuture<SortedMap<String, SortedMap<String, TopicConfig>>> topics() {
        var topics = new TreeMap<String, SortedMap<String, TopicConfig>>();
        return onEach(broker -> pages(broker, CatalogPages.Table.TOPICS, TopicConfig::fromJson)
                        .thenAccept(
                                all -> all.forEach((name, topic) -> topics.computeIfAbsent(name, _ -> new TreeMap<>())
                                        .put(broker, topic))))
                .thenApply(_ -> topics);
    }

    CompletableFuture<Collection<GroupConfig>> groups() {
        var groups = new TreeMap<String, GroupConfig>();
        return onEach(broker -> pages(broker, CatalogPages.Table.GROUPS, GroupConfig::fromJson)
                        .thenAccept(all -> all.forEach(groups::putIfAbsent)))
                .thenApply(_ -> groups.values());
    }

    private <T> CompletableFuture<SortedMap<String, T>> pages(
            String broker, CatalogPages.Table table, Function<JsonValue, T> decode) {
        var pages = new CatalogPages(table);
        return Steps.until(() -> calls.leader(broker, table.code(), pages.nextRequest(), answer -> {
            pages.add(answer);
            return pages.isComplete() ? Optional.of(pages.entries(decode)) : Optional.empty();
        }));
    }

    /// Creates the topic there, with attributes as `+name=value,...`.
    CompletableFuture<Boolean> putTopic(String broker, TopicConfig topic, String attributes) {
        var fields = Fields.builder()
                .add("topic", topic.name())
                .add("defaultTopic", Names.TEMPLATE_TOPIC)
                .add("readQueueNums", topic.readQueues())
                .add("writeQueueNums", topic.readQueues())
                .add("perm", Permission.READ_WRITE)
                .add("topicFilterType", "SINGLE_TAG")
                .add("topicSysFlag", 0)
                .add("order", topic.ordered())
                .add("attributes", attributes);
        return calls.leader(broker, RequestCode.UPDATE_AND_CREATE_TOPIC, fields, _ -> true);
    }

    CompletableFuture<List<Boolean>> putGroup(GroupConfig group) {
        return onEach(broker -> calls.leader(
                broker,
                new MirrorLink.Call(
                        RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP,
                        Fields.of("bname", broker),
                        group.encode(),
                        SiteCalls.TIMEOUT_NANOS),
                Set.of(),
                _ -> true));
    }

    /// The group's progress in every queue that a broker reports. Brokers may reject the request for a group that
    /// they do not know.
    CompletableFuture<SortedMap<MessageQueue, ConsumeStats.Progress>> progress(String group) {
        var queues = new TreeMap<MessageQueue, ConsumeStats.Progress>();
        return onEach(broker -> Steps.orIf(
                        calls.leader(
                                broker,
                                RequestCode.GET_CONSUME_STATS,
                                Fields.builder().add("consumerGroup", group),
                                answer -> {
                                    queues.putAll(ConsumeStats.fromJson(Json.read(answer.body()))
                                            .queues());
                                    return true;
                                }),
                        SiteException.Kind.NOT_FOUND,
                        false))
                .thenApply(_ -> queues);
    }

    /// Brokers answer with an error for a group without consumers.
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
                        answer -> answer.code() == ResponseCode.SUCCESS
                                && !NameList.fromJson("consumerIdList", Json.read(answer.body()))
                                        .names()
                                        .isEmpty()))
                .thenApply(each -> each.contains(true));
    }

    <T> CompletableFuture<List<T>> onEach(Function<String, CompletableFuture<T>> ask) {
        return calls.brokerNames().thenCompose(brokers -> Steps.all(brokers, ask));
    }
}
