// SPDX-License-Identifier: Apache-2.0
package io.trijet.mirror;

import io.trijet.protocol.Fields;
import io.trijet.protocol.Permission;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.ConsumeStats;
import io.trijet.protocol.body.GroupConfig;
import io.trijet.protocol.body.GroupConfigs;
import io.trijet.protocol.body.MessageQueue;
import io.trijet.protocol.body.NameList;
import io.trijet.protocol.body.TopicConfig;
import io.trijet.protocol.body.TopicConfigs;
import io.trijet.protocol.json.Json;
import io.trijet.protocol.name.Names;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntFunction;

/// Requests for the topics and consumer groups of one cluster. Each fails unless every broker name responds.
record SiteCatalog(SiteCalls calls) {
    private static final int PAGE = 2_000;

    /// Each topic by name, as each broker name has it that does.
    CompletableFuture<SortedMap<String, SortedMap<String, TopicConfig>>> topics() {
        var topics = new TreeMap<String, SortedMap<String, TopicConfig>>();
        return onEach(broker -> pages(
                        from -> calls.leader(
                                broker,
                                RequestCode.GET_ALL_TOPIC_CONFIG,
                                Fields.builder().add("topicSeq", from).add("maxTopicNum", PAGE),
                                answer -> TopicConfigs.fromJson(Json.read(answer.body()))
                                        .topics()),
                        topic -> topics.computeIfAbsent(topic.name(), _ -> new TreeMap<>())
                                .put(broker, topic)))
                .thenApply(_ -> topics);
    }

    CompletableFuture<Collection<GroupConfig>> groups() {
        var groups = new TreeMap<String, GroupConfig>();
        return onEach(broker -> pages(
                        from -> calls.leader(
                                broker,
                                RequestCode.GET_ALL_SUBSCRIPTIONGROUP_CONFIG,
                                Fields.builder().add("groupSeq", from).add("maxGroupNum", PAGE),
                                answer -> GroupConfigs.fromJson(Json.read(answer.body()))
                                        .groups()),
                        group -> groups.putIfAbsent(group.name(), group)))
                .thenApply(_ -> groups.values());
    }

    /// Pages overlap by half, so that nothing is passed over when entries before it are deleted meanwhile. A broker
    /// that knows no pages returns everything each time.
    private static <T> CompletableFuture<Boolean> pages(
            IntFunction<CompletableFuture<List<T>>> page, Consumer<T> each) {
        var seen = new HashSet<T>();
        int[] from = {0};
        return Steps.until(() -> page.apply(from[0]).thenApply(entries -> {
            entries.forEach(each);
            from[0] += PAGE / 2;
            return entries.size() == PAGE && seen.add(entries.getLast()) ? Optional.empty() : Optional.of(true);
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
