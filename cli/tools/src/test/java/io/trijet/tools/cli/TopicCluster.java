// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.cli;

import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.QueueSet;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.Account;
import io.trijet.protocol.body.Accounts;
import io.trijet.protocol.body.DataVersion;
import io.trijet.protocol.body.Drop;
import io.trijet.protocol.body.GroupConfig;
import io.trijet.protocol.body.GroupConfigs;
import io.trijet.protocol.body.MessageQueue;
import io.trijet.protocol.body.NameList;
import io.trijet.protocol.body.QueueCounts;
import io.trijet.protocol.body.TopicConfig;
import io.trijet.protocol.body.TopicConfigs;
import io.trijet.protocol.body.TopicRoute;
import io.trijet.protocol.body.TopicStats;
import io.trijet.protocol.json.Json;
import io.trijet.protocol.json.JsonObject;
import io.trijet.tools.wire.AnsweringBroker;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/// Two broker names behind one socket that have the topic `t`, or not. Each of its queues has ten messages of 1 KiB,
/// one from each of the last ten days.
final class TopicCluster implements AutoCloseable {
    private static final List<String> BROKERS = List.of("broker-a", "broker-b");
    private static final int MESSAGES = 10;

    /// What a command returned and printed.
    record Run(int code, String out, String err) {}

    final SortedMap<String, TopicConfig> onEach = new TreeMap<>();
    /// The codes of the requests that changed something.
    final List<Integer> writes = new ArrayList<>();
    /// False: like nodes of an earlier version, it adds no fields of ours to its responses.
    boolean isCurrent = true;
    boolean returnsStats = true;

    /// The broker name whose writes take effect, but are answered with an error.
    String unconfirmed = "none";

    final List<GroupConfig> groups = new ArrayList<>();

    /// Runs before each request is answered, with its code: the place for a second operator's changes.
    volatile Consumer<Integer> onRequest = _ -> {};

    private final AnsweringBroker socket;

    TopicCluster() throws IOException {
        socket = new AnsweringBroker(this::answer);
        socket.lead(BROKERS);
    }

    synchronized void has(int queues, String attributes, String... brokers) {
        for (var broker : brokers) onEach.put(broker, changed(TopicConfig.of("t", queues, 6), attributes));
    }

    Run run(Object command, String... words) {
        var out = new StringWriter();
        var err = new StringWriter();
        var arguments = new ArrayList<>(List.of(words));
        arguments.addAll(List.of("--namesrv", socket.address()));
        int code = CommandLineProgram.parserOf(command)
                .setOut(new PrintWriter(out, true))
                .setErr(new PrintWriter(err, true))
                .execute(arguments.toArray(String[]::new));
        synchronized (this) {
            return new Run(code, out.toString(), err.toString());
        }
    }

    private synchronized Response answer(Frame request) {
        onRequest.accept(request.code());
        var broker = field(request, "bname");
        var topic = Optional.ofNullable(onEach.get(broker));
        return switch (request.code()) {
            case RequestCode.GET_SYSTEM_TOPIC_LIST_FROM_NS ->
                Response.ok(NameList.topics(List.of()).encode());
            case RequestCode.GET_ALL_TOPIC_CONFIG ->
                Response.ok(new TopicConfigs(topic.stream().toList(), new DataVersion(0, 0, 0)).encode());
            case RequestCode.GET_TOPIC_CONFIG ->
                topic.map(known -> Response.ok(known.encode()))
                        .orElse(Response.reject(ResponseCode.TOPIC_NOT_EXIST, "no"));
            case RequestCode.GET_TOPIC_STATS_INFO ->
                topic.map(known -> stats(broker, known)).orElse(Response.reject(ResponseCode.TOPIC_NOT_EXIST, "no"));
            case RequestCode.SEARCH_OFFSET_BY_TIMESTAMP -> {
                long age = System.currentTimeMillis() - Long.parseLong(field(request, "timestamp"));
                long first = Math.max(0, MESSAGES - Duration.ofMillis(age).toDays());
                yield Response.ok(Fields.of("offset", Long.toString(first)));
            }
            case RequestCode.GET_CONSUMER_CONNECTION_LIST -> Response.reject(ResponseCode.CONSUMER_NOT_ONLINE, "no");
            case RequestCode.GET_ACCOUNTS -> accounts();
            case RequestCode.GET_ROUTEINFO_BY_TOPIC -> route();
            case RequestCode.GET_ALL_SUBSCRIPTIONGROUP_CONFIG ->
                Response.ok(new GroupConfigs(groups, new DataVersion(0, 0, 0)).encode());
            case RequestCode.GET_BROKER_CONFIG -> Response.ok();
            default -> write(request, broker);
        };
    }

    private Response stats(String broker, TopicConfig topic) {
        if (!returnsStats) return Response.reject(ResponseCode.SYSTEM_BUSY, "busy");
        var queues = new TreeMap<MessageQueue, TopicStats.QueueRange>();
        for (int id = 0; id < topic.readQueues(); id++)
            queues.put(new MessageQueue("t", broker, id), new TopicStats.QueueRange(0, MESSAGES, 0));
        var bytes = ours(TopicStats.ESTIMATED_BYTES_FIELD, queues.size() * MESSAGES * 1024);
        return new Response(ResponseCode.SUCCESS, null, bytes, new TopicStats(queues, 0).encode());
    }

    private Response accounts() {
        if (!isCurrent) return Response.reject(ResponseCode.REQUEST_CODE_NOT_SUPPORTED, "not supported");
        var rows =
                List.of(new Account(Drop.ANY, "t", 0, 0, 0, 7, 2, 0, 0), new Account("g", "t", 10, 0, 1, 7, 2, 0, 0));
        return Response.ok(new Accounts(rows, List.of(), List.of(), true, true, true).encode());
    }

    private Response route() {
        var queues = onEach.entrySet().stream()
                .map(each -> QueueCounts.of(each.getKey(), each.getValue()))
                .toList();
        var body = new TopicRoute(List.of(), queues, Optional.empty()).encode();
        return new Response(ResponseCode.SUCCESS, null, ours(QueueSet.ORIGINAL_FIELD, QueueSet.of(queues)), body);
    }

    private Fields ours(String name, Object value) {
        return isCurrent ? Fields.of(name, value.toString()) : Fields.NONE;
    }

    private Response write(Frame request, String broker) {
        writes.add(request.code());
        if (request.code() == RequestCode.DELETE_TOPIC_IN_BROKER) onEach.remove(broker);
        if (request.code() == RequestCode.UPDATE_AND_CREATE_TOPIC)
            for (var name : field(request, "trijetIfMissing").isEmpty() ? List.of(broker) : BROKERS) put(name, request);
        if (request.code() == RequestCode.UPDATE_AND_CREATE_TOPIC_LIST)
            for (var topic : JsonObject.asObject("body", Json.read(request.body()))
                    .list("topicConfigList", TopicConfig::fromJson)) onEach.put(broker, topic);
        return broker.equals(unconfirmed)
                ? Response.reject(ResponseCode.SERVICE_NOT_AVAILABLE, "unconfirmed")
                : Response.ok();
    }

    private void put(String broker, Frame request) {
        var known = onEach.get(broker);
        var topic = new TopicConfig(
                "t",
                Integer.parseInt(field(request, "readQueueNums")),
                Integer.parseInt(field(request, "writeQueueNums")),
                Integer.parseInt(field(request, "perm")),
                0,
                Boolean.parseBoolean(field(request, "order")),
                known == null ? new TreeMap<>() : known.attributes());
        onEach.put(broker, changed(topic, field(request, "attributes")));
    }

    private static TopicConfig changed(TopicConfig topic, String attributes) {
        var after = new TreeMap<>(topic.attributes());
        for (var change : attributes.split(",", -1)) {
            var parts = change.split("=", 2);
            if (change.startsWith("-")) after.remove(change.substring(1));
            else if (!change.isEmpty()) after.put(parts[0].substring(1), parts[1]);
        }
        return topic.withAttributes(after);
    }

    private static String field(Frame request, String name) {
        return Objects.requireNonNullElse(request.fields().get(name), "");
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
