// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.edit;

import io.trijet.protocol.body.GroupConfig;
import io.trijet.protocol.body.NamedConfig;
import io.trijet.protocol.body.TopicConfig;
import io.trijet.protocol.json.JsonObject;
import io.trijet.protocol.json.JsonValue;
import io.trijet.protocol.json.MalformedJsonException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;

/// Encodes and decodes the bodies of successful responses to edits. Decoding throws `MalformedJsonException`. Pure.
public final class PreviewJson {
    private static final String BEFORE = "before";
    private static final String AFTER = "after";

    private PreviewJson() {}

    public static JsonObject write(Preview preview) {
        return write(preview.brokerNames(), preview.differences())
                .put(
                        "warnings",
                        preview.warnings(),
                        warning -> JsonObject.builder()
                                .put("topic", warning.topic())
                                .put("risk", warning.risk().name())
                                .build())
                .put("expected", preview.expected().digests())
                .build();
    }

    public static JsonObject write(EditResult.Applied applied) {
        return write(applied.brokerNames(), applied.differences()).build();
    }

    private static JsonObject.Builder write(List<String> brokerNames, List<Difference> differences) {
        return JsonObject.builder()
                .put("brokerNames", JsonValue.Array.ofTexts(brokerNames))
                .put("differences", differences, PreviewJson::write);
    }

    private static JsonObject write(Difference difference) {
        var object = switch (difference) {
            case Difference.OfTopic topic ->
                JsonObject.builder().put("topic", topic.name()).put(AFTER, configs(topic.after()));
            case Difference.OfGroup group ->
                JsonObject.builder().put("group", group.name()).put(AFTER, configs(group.after()));
            case Difference.OfValues values ->
                JsonObject.builder().put("resource", values.resource()).put(AFTER, values.after());
        };
        return object.put(BEFORE, before(difference)).build();
    }

    static JsonValue before(Difference difference) {
        return switch (difference) {
            case Difference.OfTopic topic -> configs(topic.before());
            case Difference.OfGroup group -> configs(group.before());
            case Difference.OfValues values -> {
                var object = JsonObject.builder();
                values.before().forEach(object::put);
                yield object.build();
            }
        };
    }

    /// Writes each distinct config once, with the shards that have it.
    private static <C extends NamedConfig<C>> JsonValue configs(SortedMap<String, C> byBroker) {
        var brokers = new LinkedHashMap<C, List<String>>();
        byBroker.forEach((broker, config) ->
                brokers.computeIfAbsent(config, _ -> new ArrayList<>()).add(broker));
        return JsonValue.Array.of(brokers.entrySet().stream()
                .map(each -> JsonObject.builder()
                        .put("brokers", JsonValue.Array.ofTexts(each.getValue()))
                        .put("config", each.getKey().toJson())
                        .build())
                .toList());
    }

    public static Preview readPreview(JsonObject body) {
        var common = readApplied(body);
        var warnings = body.objects("warnings").stream()
                .map(each -> new Preview.Warning(
                        each.requiredText("topic"), EditJson.constant(each, "risk", Preview.Risk.values())))
                .toList();
        return new Preview(
                common.brokerNames(), common.differences(), warnings, new ExpectedState(body.table("expected")));
    }

    public static EditResult.Applied readApplied(JsonObject body) {
        if (body.get("differences").isEmpty()) throw new MalformedJsonException("differences is missing");
        return new EditResult.Applied(
                body.texts("brokerNames"),
                body.objects("differences").stream()
                        .map(PreviewJson::readDifference)
                        .toList());
    }

    private static Difference readDifference(JsonObject in) {
        if (in.get("topic").isPresent())
            return new Difference.OfTopic(
                    in.requiredText("topic"),
                    readConfigs(in, BEFORE, TopicConfig::fromJson),
                    readConfigs(in, AFTER, TopicConfig::fromJson));
        if (in.get("group").isPresent())
            return new Difference.OfGroup(
                    in.requiredText("group"),
                    readConfigs(in, BEFORE, GroupConfig::fromJson),
                    readConfigs(in, AFTER, GroupConfig::fromJson));
        return new Difference.OfValues(in.requiredText("resource"), in.table(BEFORE), in.table(AFTER));
    }

    private static <C> SortedMap<String, C> readConfigs(JsonObject in, String member, Function<JsonValue, C> read) {
        var byBroker = new TreeMap<String, C>();
        for (var each : in.objects(member)) {
            var config = read.apply(EditJson.required(each, "config"));
            for (var broker : each.texts("brokers")) byBroker.put(broker, config);
        }
        return byBroker;
    }
}
