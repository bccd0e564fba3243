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
import io.trijet.protocol.body.KvTable;
import io.trijet.protocol.body.MessageQueue;
import io.trijet.protocol.body.TopicConfig;
import io.trijet.protocol.json.Json;
import io.trijet.protocol.json.JsonObject;
import io.trijet.protocol.message.MessageCodec;
import io.trijet.protocol.message.MessageProperties;
import io.trijet.protocol.message.StoredMessage;
import io.trijet.protocol.message.WireHost;
import io.trijet.protocol.name.Language;
import java.lang.foreign.MemorySegment;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/// A broker with one queue and one consumer offset, which a test can change between any two calls. A pull returns one
/// message. Like RocketMQ 4, it ignores topic attributes, and reports a missing offset (-1) as 0 until a
/// message has expired.
final class OneQueueSite {
    private static final Address ADDRESS = Address.parse("10.0.0.1:10911");
    private static final ClusterInfo CLUSTER = new ClusterInfo(
            List.of(new BrokerAddresses("site", "broker-a", new TreeMap<>(Map.of(0L, ADDRESS.toString())))));

    final MessageQueue queue;
    final List<StoredMessage> messages = new ArrayList<>();
    final Map<String, String> pairs = new TreeMap<>();
    final List<String> writtenNamespaces = new ArrayList<>();
    long minOffset;
    long committed;
    boolean rejectsCommits;
    long maxDurableOffset = Long.MAX_VALUE;
    boolean hasTopic = true;
    int topicUpdateCount;
    String topicAttributes = "";
    int groupsQueryCode = ResponseCode.NO_PERMISSION;

    private final Map<Integer, CompletableFuture<Void>> delays = new TreeMap<>();
    private long storedMillis;

    OneQueueSite(String topic) {
        queue = new MessageQueue(topic, "broker-a", 0);
    }

    MirrorSite connect() {
        return new MirrorSite(List.of(ADDRESS), (_, call) -> {
            var response = serve(call);
            var delay = delays.remove(call.code());
            return (delay == null ? Steps.done() : delay).thenApply(_ -> response);
        });
    }

    /// The next such request is served at once, but its response arrives only when the result is run.
    Runnable delayNext(int code) {
        var delay = new CompletableFuture<Void>();
        delays.put(code, delay);
        return () -> delay.complete(null);
    }

    StoredMessage store() {
        return store(MessageProperties.NONE);
    }

    StoredMessage store(MessageProperties properties) {
        return store(properties, new byte[1]);
    }

    StoredMessage store(MessageProperties properties, byte[] bytes) {
        var host = WireHost.of(ADDRESS);
        var body = MemorySegment.ofArray(bytes);
        int offset = messages.size();
        storedMillis++;
        var message = new StoredMessage(
                queue.topic(), 0, offset, offset, 0, 0, 0, host, storedMillis, host, 0, 0, 0, body, properties, 1);
        // Encoding computes the body's checksum.
        messages.addAll(MessageCodec.decodeAll(message.encodeAs(message.toDraft())));
        return messages.getLast();
    }

    StoredMessage storeCopy(StoredMessage original) {
        var mark = new CopyMark("mirror", queue.brokerName(), 0, original.queueOffset());
        return store(Provenance.ofCopy(original, mark, List.of()).on(original));
    }

    private Frame serve(MirrorLink.Call call) {
        return switch (call.code()) {
            case RequestCode.GET_BROKER_CLUSTER_INFO -> success(CLUSTER.encode());
            case RequestCode.GET_ALL_TOPIC_CONFIG -> topics();
            case RequestCode.UPDATE_AND_CREATE_TOPIC -> {
                topicUpdateCount++;
                topicAttributes = String.valueOf(call.fields().get("attributes"));
                yield success(Response.NO_BODY);
            }
            case RequestCode.GET_MIN_OFFSET, RequestCode.SEARCH_OFFSET_BY_TIMESTAMP -> success("offset", minOffset);
            case RequestCode.GET_MAX_OFFSET -> success("offset", messages.size());
            case RequestCode.QUERY_CONSUMER_OFFSET -> {
                if (committed > maxDurableOffset
                        && Boolean.parseBoolean(call.fields().get("trijetDurableOnly")))
                    yield frame(ResponseCode.SERVICE_NOT_AVAILABLE, Fields.NONE, Response.NO_BODY);
                yield committed < 0 && minOffset > 0 ? notFound() : success("offset", Math.max(0, committed));
            }
            case RequestCode.UPDATE_CONSUMER_OFFSET -> {
                if (rejectsCommits) yield frame(ResponseCode.SYSTEM_ERROR, Fields.NONE, Response.NO_BODY);
                committed = number(call, "commitOffset");
                yield success(Response.NO_BODY);
            }
            case RequestCode.GET_CONSUME_STATS -> {
                long offset = Math.max(0, committed);
                var progress = new ConsumeStats.Progress(messages.size(), offset, offset, 0);
                yield success(new ConsumeStats(new TreeMap<>(Map.of(queue, progress)), 0).encode());
            }
            case RequestCode.PULL_MESSAGE -> pull(number(call, "queueOffset"));
            case RequestCode.SEND_MESSAGE_V2 -> success("queueOffset", store().queueOffset());
            case RequestCode.GET_CONSUMER_LIST_BY_GROUP ->
                frame(ResponseCode.CONSUMER_NOT_ONLINE, Fields.NONE, Response.NO_BODY);
            case RequestCode.GET_KVLIST_BY_NAMESPACE ->
                PairRegistry.NAMESPACE.equals(call.fields().get("namespace"))
                        ? success(new KvTable(pairs).encode())
                        : notFound();
            case RequestCode.GET_ACCOUNTS, RequestCode.GET_ALL_SUBSCRIPTIONGROUP_CONFIG ->
                frame(ResponseCode.REQUEST_CODE_NOT_SUPPORTED, Fields.NONE, Response.NO_BODY);
            case RequestCode.QUERY_TOPIC_CONSUME_BY_WHO -> frame(groupsQueryCode, Fields.NONE, Response.NO_BODY);
            case RequestCode.PUT_KV_CONFIG -> {
                writtenNamespaces.add(String.valueOf(call.fields().get("namespace")));
                yield success(Response.NO_BODY);
            }
            default -> throw new AssertionError(call);
        };
    }

    private Frame topics() {
        var topic = TopicConfig.of(queue.topic(), 1, Permission.READ_WRITE);
        var table = JsonObject.builder();
        if (hasTopic) table.put(topic.name(), topic.toJson());
        var text = Json.write(
                JsonObject.builder().put("topicConfigTable", table.build()).build());
        return success(MemorySegment.ofArray(text.getBytes(StandardCharsets.UTF_8)));
    }

    private Frame pull(int offset) {
        var fields = Fields.builder()
                .add("nextBeginOffset", Math.clamp(offset + 1L, minOffset, (long) messages.size()))
                .add("minOffset", minOffset)
                .add("maxOffset", messages.size())
                .build();
        if (offset == messages.size()) return frame(ResponseCode.PULL_NOT_FOUND, fields, Response.NO_BODY);
        if (offset < minOffset || offset > messages.size())
            return frame(ResponseCode.PULL_OFFSET_MOVED, fields, Response.NO_BODY);
        var message = messages.get(offset);
        return frame(ResponseCode.SUCCESS, fields, message.encodeAs(message.toDraft()));
    }

    private static int number(MirrorLink.Call call, String field) {
        return Integer.parseInt(String.valueOf(call.fields().get(field)));
    }

    private static Frame notFound() {
        return frame(ResponseCode.QUERY_NOT_FOUND, Fields.NONE, Response.NO_BODY);
    }

    private static Frame success(String field, long value) {
        return frame(ResponseCode.SUCCESS, Fields.of(field, Long.toString(value)), Response.NO_BODY);
    }

    private static Frame success(MemorySegment body) {
        return frame(ResponseCode.SUCCESS, Fields.NONE, body);
    }

    private static Frame frame(int code, Fields fields, MemorySegment body) {
        return new Frame(HeaderEncoding.JSON, code, Language.JAVA, 0, 0, 0, null, fields, body);
    }
}
