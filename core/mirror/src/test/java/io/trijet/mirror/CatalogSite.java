// SPDX-License-Identifier: Apache-2.0
package io.trijet.mirror;

import io.trijet.environment.Address;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.HeaderEncoding;
import io.trijet.protocol.Permission;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.BrokerAddresses;
import io.trijet.protocol.body.ClusterInfo;
import io.trijet.protocol.body.ConsumeStats;
import io.trijet.protocol.body.GroupConfig;
import io.trijet.protocol.body.MessageQueue;
import io.trijet.protocol.body.NamedConfig;
import io.trijet.protocol.body.TopicConfig;
import io.trijet.protocol.json.Json;
import io.trijet.protocol.json.JsonObject;
import io.trijet.protocol.name.Language;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.ToIntFunction;

/// Two brokers that, like RocketMQ, know no edits and overwrite a whole config with each write. Each has at most one
/// topic and one group.
final class CatalogSite {
    static final String A = "broker-a";
    static final String B = "broker-b";

    private static final Address ADDRESS = Address.parse("10.0.0.1:10911");

    /// The topic's config by broker name.
    final Map<String, TopicConfig> topics = new TreeMap<>();

    /// The group's config by broker name.
    final Map<String, GroupConfig> groups = new TreeMap<>();

    /// The response code for a write of the topic.
    ToIntFunction<Fields> topicWriteCode = _ -> ResponseCode.SUCCESS;

    /// The response code for a write of a group or a query of its progress, by group name.
    ToIntFunction<String> groupCode = _ -> ResponseCode.SUCCESS;

    /// The progress that every group has.
    final SortedMap<MessageQueue, ConsumeStats.Progress> progress = new TreeMap<>();

    /// The header fields of the cluster's description, which may advertise edits.
    Fields clusterFields = Fields.NONE;
    /// The response code for an edit request.
    int editCode = ResponseCode.REQUEST_CODE_NOT_SUPPORTED;
    /// Groups that both brokers list too, and whose writes they ignore.
    final List<GroupConfig> fixedGroups = new ArrayList<>();

    final List<Integer> codes = new ArrayList<>();

    private Runnable afterList = () -> {};

    /// Runs `action` once, when both brokers have next listed their topics or groups.
    void afterNextList(Runnable action) {
        afterList = () -> {
            afterList = () -> {};
            action.run();
        };
    }

    SiteCalls connect() {
        return new SiteCalls(asSite());
    }

    MirrorSite asSite() {
        return new MirrorSite(List.of(ADDRESS), (_, call) -> CompletableFuture.completedFuture(serve(call)));
    }

    private Frame serve(MirrorLink.Call call) {
        var broker = String.valueOf(call.fields().get("bname"));
        codes.add(call.code());
        return switch (call.code()) {
            case RequestCode.GET_TOPIC_CONFIG -> frame(ResponseCode.REQUEST_CODE_NOT_SUPPORTED, Response.NO_BODY);
            case RequestCode.APPLY_EDITS -> frame(editCode, Response.NO_BODY);
            case RequestCode.GET_BROKER_CLUSTER_INFO ->
                frame(ResponseCode.SUCCESS, new ClusterInfo(List.of(addresses(A), addresses(B))).encode())
                        .withFields(clusterFields);
            case RequestCode.GET_ALL_TOPIC_CONFIG -> list("topicConfigTable", topics, broker);
            case RequestCode.GET_ALL_SUBSCRIPTIONGROUP_CONFIG -> list("subscriptionGroupTable", groups, broker);
            case RequestCode.UPDATE_AND_CREATE_TOPIC -> frame(putTopic(broker, call.fields()), Response.NO_BODY);
            case RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP -> {
                var group = GroupConfig.fromJson(Json.read(call.body()));
                int code = groupCode.applyAsInt(group.name());
                if (code == ResponseCode.SUCCESS
                        && fixedGroups.stream().noneMatch(fixed -> fixed.name().equals(group.name())))
                    groups.put(broker, group);
                yield frame(code, Response.NO_BODY);
            }
            case RequestCode.GET_CONSUME_STATS ->
                frame(
                        groupCode.applyAsInt(String.valueOf(call.fields().get("consumerGroup"))),
                        new ConsumeStats(progress, 0).encode());
            case RequestCode.GET_CONSUMER_LIST_BY_GROUP -> frame(ResponseCode.CONSUMER_NOT_ONLINE, Response.NO_BODY);
            case RequestCode.GET_KVLIST_BY_NAMESPACE -> frame(ResponseCode.QUERY_NOT_FOUND, Response.NO_BODY);
            case RequestCode.PUT_KV_CONFIG -> frame(ResponseCode.SUCCESS, Response.NO_BODY);
            default -> throw new AssertionError(call);
        };
    }

    private Frame list(String member, Map<String, ? extends NamedConfig<?>> configs, String broker) {
        var table = JsonObject.builder();
        var config = configs.get(broker);
        if (config != null) table.put(config.name(), config.toJson());
        if (member.equals("subscriptionGroupTable"))
            for (var group : fixedGroups) table.put(group.name(), group.toJson());
        if (broker.equals(B)) afterList.run();
        return frame(
                ResponseCode.SUCCESS,
                Json.writeBytes(JsonObject.builder().put(member, table.build()).build()));
    }

    private int putTopic(String broker, Fields fields) {
        int code = topicWriteCode.applyAsInt(fields);
        if (code != ResponseCode.SUCCESS) return code;
        var topic = TopicConfig.of(
                String.valueOf(fields.get("topic")),
                Integer.parseInt(String.valueOf(fields.get("readQueueNums"))),
                Permission.READ_WRITE);
        var attributes = new TreeMap<>(topics.getOrDefault(broker, topic).attributes());
        for (var part : String.valueOf(fields.get("attributes")).split(",", -1))
            if (part.startsWith("+"))
                attributes.put(part.substring(1, part.indexOf('=')), part.substring(part.indexOf('=') + 1));
        topics.put(broker, topic.withAttributes(attributes));
        return code;
    }

    private static BrokerAddresses addresses(String broker) {
        return new BrokerAddresses("site", broker, new TreeMap<>(Map.of(0L, ADDRESS.toString())));
    }

    private static Frame frame(int code, MemorySegment body) {
        return new Frame(HeaderEncoding.JSON, code, Language.JAVA, 0, 0, 0, null, Fields.NONE, body);
    }
}
