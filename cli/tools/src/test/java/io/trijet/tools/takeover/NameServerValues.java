// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.takeover;

import io.trijet.protocol.Frame;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.KvTable;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/// What a name server of RocketMQ keeps besides brokers: key values, and whether it tells producers of those for
/// ordered topics.
final class NameServerValues {
    private final Map<String, Map<String, String>> namespaces = new ConcurrentHashMap<>();
    private volatile boolean isOn;

    void switchOn() {
        isOn = true;
    }

    boolean isOn() {
        return isOn;
    }

    boolean isEmpty() {
        return namespaces.values().stream().allMatch(Map::isEmpty);
    }

    void order(String topic, String queues) {
        namespaces
                .computeIfAbsent("ORDER_TOPIC_CONFIG", _ -> new ConcurrentHashMap<>())
                .put(topic, queues);
    }

    /// What producers of the topic are told.
    Optional<String> reported(String topic) {
        var configured = namespaces.getOrDefault("ORDER_TOPIC_CONFIG", Map.of());
        return isOn ? Optional.ofNullable(configured.get(topic)) : Optional.empty();
    }

    Response answer(Frame request) {
        var namespace = field(request, "namespace");
        var values = namespaces.getOrDefault(namespace, Map.of());
        return switch (request.code()) {
            case RequestCode.GET_NAMESRV_CONFIG -> text("orderMessageEnable=" + isOn + "\nsupportActingMaster=false\n");
            case RequestCode.UPDATE_NAMESRV_CONFIG -> {
                isOn = new String(request.body().toArray(ValueLayout.JAVA_BYTE), StandardCharsets.UTF_8)
                        .equals("orderMessageEnable=true");
                yield Response.ok();
            }
            case RequestCode.PUT_KV_CONFIG -> {
                namespaces
                        .computeIfAbsent(namespace, _ -> new ConcurrentHashMap<>())
                        .put(field(request, "key"), field(request, "value"));
                yield Response.ok();
            }
            case RequestCode.DELETE_KV_CONFIG -> {
                values.remove(field(request, "key"));
                yield Response.ok();
            }
            case RequestCode.GET_KVLIST_BY_NAMESPACE ->
                namespaces.containsKey(namespace)
                        ? Response.ok(new KvTable(values).encode())
                        : Response.reject(ResponseCode.QUERY_NOT_FOUND, "No config item");
            default -> Response.reject(ResponseCode.SYSTEM_ERROR, "not known here");
        };
    }

    static String field(Frame request, String name) {
        return Objects.requireNonNullElse(request.fields().get(name), "");
    }

    static Response text(String text) {
        return Response.ok(MemorySegment.ofArray(text.getBytes(StandardCharsets.UTF_8)));
    }
}
