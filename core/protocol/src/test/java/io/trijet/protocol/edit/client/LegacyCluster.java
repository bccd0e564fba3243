// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.edit.client;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.trijet.protocol.CatalogRequest;
import io.trijet.protocol.Command;
import io.trijet.protocol.EditRequest;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.HeaderEncoding;
import io.trijet.protocol.InvalidRequestException;
import io.trijet.protocol.Request;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.SettingsRequest;
import io.trijet.protocol.body.DataVersion;
import io.trijet.protocol.body.GroupConfig;
import io.trijet.protocol.body.GroupConfigs;
import io.trijet.protocol.body.JsonBody;
import io.trijet.protocol.body.NamedConfig;
import io.trijet.protocol.body.ScopedSettings;
import io.trijet.protocol.body.TopicConfig;
import io.trijet.protocol.body.TopicConfigs;
import io.trijet.protocol.name.Language;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/// Two brokers, `a` and `b`, that know only RocketMQ's requests. Like RocketMQ, they overwrite every field of a config.
final class LegacyCluster implements EditTransport {
    private static final DataVersion VERSION = new DataVersion(0, 0, 0);

    /// The configs, keyed by `broker/name`.
    final SortedMap<String, TopicConfig> topics = new TreeMap<>();

    final SortedMap<String, GroupConfig> groups = new TreeMap<>();
    final SortedMap<String, SortedMap<String, String>> settings = new TreeMap<>();

    /// Responses that replace the normal ones, keyed by `broker/code`.
    final Map<String, Response> overrides = new TreeMap<>();

    final List<Integer> codes = new ArrayList<>();
    final List<Request> writes = new ArrayList<>();
    AdminDialect dialect = AdminDialect.VERSION_5;
    boolean isDown;

    static Frame frame(int code, int version, Fields fields, MemorySegment body) {
        return new Frame(HeaderEncoding.JSON, code, Language.JAVA, version, 0, 0, null, fields, body);
    }

    @Override
    public CompletableFuture<List<String>> brokerNames() {
        return completedFuture(List.of("a", "b"));
    }

    @Override
    public AdminDialect dialect() {
        return dialect;
    }

    @Override
    public CompletableFuture<Response> send(String broker, int code, Fields fields, MemorySegment body) {
        if (isDown) return CompletableFuture.failedFuture(new IOException("down"));
        codes.add(code);
        var override = overrides.get(broker + "/" + code);
        if (override != null) return completedFuture(override);
        try {
            return completedFuture(respond(
                    (dialect == AdminDialect.EDITS ? fields.get("bname") : broker) + "/",
                    Command.of(code).orElseThrow().read(frame(code, 0, fields, body))));
        } catch (InvalidRequestException e) {
            throw new AssertionError(e);
        }
    }

    private Response respond(String prefix, Request request) {
        return switch (request) {
            case EditRequest _ -> Response.reject(ResponseCode.REQUEST_CODE_NOT_SUPPORTED, "finish the upgrade");
            case CatalogRequest.DescribeTopic(var name) ->
                describe(topics, prefix + name, ResponseCode.TOPIC_NOT_EXIST);
            case CatalogRequest.DescribeGroup(var name) ->
                describe(groups, prefix + name, ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST);
            case CatalogRequest.AllTopicConfigs _ ->
                Response.ok(new TopicConfigs(on(prefix, topics), VERSION).encode());
            case CatalogRequest.AllGroupConfigs _ ->
                Response.ok(new GroupConfigs(on(prefix, groups), VERSION).encode());
            case SettingsRequest.DescribeSettings _ -> Response.ok(new ScopedSettings(0, settings).encode());
            default -> write(prefix, request);
        };
    }

    private static Response describe(Map<String, ? extends JsonBody> table, String key, int missingCode) {
        var config = table.get(key);
        return config == null ? Response.reject(missingCode, "missing") : Response.ok(config.encode());
    }

    private static <C> List<C> on(String prefix, SortedMap<String, C> table) {
        return List.copyOf(table.subMap(prefix, prefix + "~").values());
    }

    private Response write(String prefix, Request request) {
        writes.add(request);
        switch (request) {
            case CatalogRequest.CreateTopic one -> put(prefix, topics, config(one));
            case CatalogRequest.CreateTopics all -> all.topics().forEach(topic -> put(prefix, topics, topic));
            case CatalogRequest.CreateGroup one -> put(prefix, groups, one.group());
            case CatalogRequest.CreateGroups all -> all.groups().forEach(group -> put(prefix, groups, group));
            case CatalogRequest.DeleteTopic one -> topics.remove(prefix + one.topic());
            case CatalogRequest.DeleteGroup one -> groups.remove(prefix + one.group());
            default -> {}
        }
        return Response.ok();
    }

    private static TopicConfig config(CatalogRequest.CreateTopic request) {
        var attributes = new TreeMap<String, String>();
        for (var change : request.attributes().split(",", -1)) {
            var parts = change.split("=", 2);
            if (!change.isEmpty()) attributes.put(parts[0], parts[parts.length - 1]);
        }
        return new TopicConfig(
                request.topic(),
                request.readQueues(),
                request.writeQueues(),
                request.permission(),
                request.sysFlag(),
                request.ordered(),
                attributes);
    }

    private static <C extends NamedConfig<C>> void put(String prefix, Map<String, C> table, C config) {
        var before = table.getOrDefault(prefix + config.name(), config.defaults());
        var attributes = new TreeMap<>(before.attributes());
        config.attributes().forEach((name, value) -> {
            if (name.startsWith("-")) attributes.remove(name.substring(1));
            else attributes.put(name.substring(1), value);
        });
        table.put(prefix + config.name(), config.withAttributes(attributes));
    }
}
