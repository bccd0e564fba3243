// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.apply;

import io.trijet.protocol.Attributes;
import io.trijet.protocol.Permission;
import io.trijet.protocol.body.GroupConfig;
import io.trijet.protocol.body.NamedConfig;
import io.trijet.protocol.body.TopicConfig;
import io.trijet.protocol.json.JsonObject;
import io.trijet.protocol.name.Names;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;

/// The keys that a file can have for each topic, or for each consumer group. Settings that a file omits stay unchanged.
///
/// `usual` holds the defaults before anything is set, and `initial` what is set for a new name unless the file
/// overrides it. A name that exists and `staysPut` is not created on the broker names that lack it.
record Settings<C extends NamedConfig<C>>(
        String what,
        Function<String, C> usual,
        Function<String, Map<String, String>> initial,
        Predicate<C> staysPut,
        List<Setting<C>> all) {
    private static final String TYPE = "message.type";
    private static final String UNTYPED = "UNSPECIFIED";
    private static final Map<String, Integer> PERMISSIONS =
            Map.of("read-write", Permission.READ_WRITE, "read", Permission.READ, "write", Permission.WRITE, "none", 0);

    static final Settings<TopicConfig> OF_TOPIC = new Settings<>(
            "topic",
            name -> TopicConfig.of(name, 0, Permission.READ_WRITE),
            name -> Map.of("queues", Names.isDeadLetterTopic(name) ? "1" : "8"),
            topic -> topic.isFifo() || "PRIORITY".equals(topic.attributes().get(TYPE)),
            List.<Setting<TopicConfig>>of(
                    new Setting<>(
                            "queues",
                            Values.count(1, Integer.MAX_VALUE),
                            topic -> Integer.toString(topic.writeQueues()),
                            (topic, count) -> topic.withWriteQueues(Integer.parseInt(count))),
                    new Setting<>(
                            "read-queues",
                            Values.count(1, Integer.MAX_VALUE),
                            topic -> topic.readQueues() == topic.writeQueues()
                                    ? ""
                                    : Integer.toString(topic.readQueues()),
                            (topic, count) -> topic.with(one("readQueueNums", count))),
                    new Setting<>(
                            "type",
                            Values.oneOf("NORMAL", "FIFO", "DELAY", "TRANSACTION", "PRIORITY", "MIXED", UNTYPED),
                            topic -> topic.attributes().getOrDefault(TYPE, UNTYPED),
                            (topic, type) -> topic.withAttributes(attribute(topic.attributes(), TYPE, type))),
                    new Setting<>(
                            "permission",
                            Values.oneOf("read-write", "read", "write", "none"),
                            topic -> permission(topic.permission()),
                            (topic, word) -> topic.with(one("perm", Integer.toString(permission(topic, word))))),
                    new Setting<>("retention", Values.RETENTION, ReservedTime::of, ReservedTime::with),
                    new Setting<>("retention-size", Values.RETENTION_SIZE, ReservedSize::of, ReservedSize::with),
                    member("ordered", Values.TRUTH, "order", TopicConfig::ordered)));

    /// The broker creates these topics, and decides everything about them but how long their messages are kept.
    static final Settings<TopicConfig> OF_DEAD_LETTERS = new Settings<>(
            "dead-letter topic",
            OF_TOPIC.usual,
            OF_TOPIC.initial,
            OF_TOPIC.staysPut,
            OF_TOPIC.all.stream()
                    .filter(setting -> setting.key().startsWith("retention"))
                    .toList());

    static final Settings<GroupConfig> OF_GROUP = new Settings<>(
            "group",
            GroupConfig::named,
            _ -> Map.of(),
            _ -> false,
            List.<Setting<GroupConfig>>of(
                    member("consumes", Values.TRUTH, "consumeEnable", GroupConfig::consumeEnabled),
                    member("broadcasts", Values.TRUTH, "consumeBroadcastEnable", GroupConfig::broadcastEnabled),
                    member("ordered", Values.TRUTH, "consumeMessageOrderly", GroupConfig::orderly),
                    member(
                            "max-retries",
                            Values.count(-1, Integer.MAX_VALUE),
                            "retryMaxTimes",
                            GroupConfig::maxRetries),
                    member("retry-queues", Values.count(0, 64), "retryQueueNums", GroupConfig::retryQueues),
                    new Setting<>(
                            "retry-delays",
                            new Values("durations, such as 1s,10s,5m, or default", RetryDelays::canonical),
                            RetryDelays::of,
                            RetryDelays::with),
                    new Setting<>(
                            "priority-factor",
                            Values.count(0, 100),
                            group -> group.attributes().getOrDefault(Attributes.PRIORITY_FACTOR, "100"),
                            (group, percent) -> group.withAttributes(
                                    attribute(group.attributes(), Attributes.PRIORITY_FACTOR, percent)))));

    /// A setting that is one member of the configuration's JSON, with this `name`.
    private static <C extends NamedConfig<C>> Setting<C> member(
            String key, Values values, String name, Function<C, Object> value) {
        return new Setting<>(key, values, value.andThen(Object::toString), (old, text) -> old.with(one(name, text)));
    }

    /// One member that changes. Numbers and Booleans are also parsed from strings.
    static JsonObject one(String member, String value) {
        return JsonObject.builder().put(member, value).build();
    }

    private static TreeMap<String, String> attribute(Map<String, String> before, String name, String value) {
        var attributes = new TreeMap<>(before);
        attributes.put(name, value);
        return attributes;
    }

    private static String permission(int bits) {
        return PERMISSIONS.entrySet().stream()
                .filter(entry -> entry.getValue() == (bits & Permission.READ_WRITE))
                .map(Map.Entry::getKey)
                .findFirst()
                .orElseThrow();
    }

    /// What else the topic's permission says stays.
    private static int permission(TopicConfig topic, String word) {
        return (topic.permission() & ~Permission.READ_WRITE) | PERMISSIONS.getOrDefault(word, 0);
    }

    List<String> keys() {
        return all.stream().map(Setting::key).toList();
    }

    /// The configuration with these values, by key.
    C with(Map<String, String> values, C config) {
        var changed = config;
        for (var setting : all) {
            var value = values.get(setting.key());
            if (value != null) changed = setting.with().apply(changed, value);
        }
        return changed;
    }

    /// What differs between two configurations.
    List<Change.Detail> differences(C before, C after) {
        var details = new ArrayList<Change.Detail>();
        for (var setting : all) {
            var old = setting.value().apply(before);
            var now = setting.value().apply(after);
            if (!old.equals(now)) details.add(new Change.Detail(setting.key(), old, now));
        }
        return details;
    }

    /// The values in which a configuration is not the usual one.
    List<Change.Detail> unusual(C config) {
        return differences(usual.apply(config.name()), config).stream()
                .map(detail -> new Change.Detail(detail.setting(), "", detail.after()))
                .toList();
    }
}
