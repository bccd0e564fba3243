// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.apply;

import io.trijet.protocol.Attributes;
import io.trijet.protocol.Permission;
import io.trijet.protocol.body.GroupConfig;
import io.trijet.protocol.body.NamedConfig;
import io.trijet.protocol.body.TopicConfig;
import io.trijet.protocol.edit.BrokerSelection;
import io.trijet.protocol.edit.ConfigPatch;
import io.trijet.protocol.edit.Edit;
import io.trijet.protocol.json.JsonValue;
import io.trijet.protocol.name.Names;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;

/// The keys that a file can have for each topic, or for each consumer group. Settings that a file omits stay unchanged.
///
/// `usual` supplies the default config, and `initial` the values that a new topic or group gets unless the file
/// overrides them. An existing topic that matches `hasFixedPlacement` is not created on the shards that lack it.
record Settings<C extends NamedConfig<C>>(
        String what,
        Function<String, C> usual,
        Function<String, Map<String, String>> initial,
        Predicate<C> hasFixedPlacement,
        EditFactory<C> edits,
        List<Setting<C>> all) {
    /// The constructor of `Edit.PutTopic` or `Edit.PutGroup`.
    @FunctionalInterface
    interface EditFactory<C extends NamedConfig<C>> {
        Edit.Put<C> put(C initial, ConfigPatch patch, Edit.Mode mode, BrokerSelection brokers);
    }

    private static final String TYPE = "message.type";
    private static final String UNTYPED = "UNSPECIFIED";
    private static final Map<String, Integer> PERMISSIONS =
            Map.of("read-write", Permission.READ_WRITE, "read", Permission.READ, "write", Permission.WRITE, "none", 0);

    /// The keys that are included in a patch even if their value is unchanged, because setting one of them can
    /// alter the other.
    private static final Set<String> INTERDEPENDENT = Set.of("queues", "read-queues");

    static final Settings<TopicConfig> OF_TOPIC = new Settings<>(
            "topic",
            name -> TopicConfig.of(name, 0, Permission.READ_WRITE),
            name -> Map.of("queues", Names.isDeadLetterTopic(name) ? "1" : "8"),
            topic -> topic.isFifo() || "PRIORITY".equals(topic.attributes().get(TYPE)),
            Edit.PutTopic::new,
            List.<Setting<TopicConfig>>of(
                    new Setting<>(
                            "queues",
                            Values.count(1, Integer.MAX_VALUE),
                            topic -> Integer.toString(topic.writeQueues()),
                            field(ConfigPatch.QUEUES)),
                    new Setting<>(
                            "read-queues",
                            Values.count(1, Integer.MAX_VALUE),
                            topic -> topic.readQueues() == topic.writeQueues()
                                    ? ""
                                    : Integer.toString(topic.readQueues()),
                            field("readQueueNums")),
                    new Setting<>(
                            "type",
                            Values.oneOf("NORMAL", "FIFO", "DELAY", "TRANSACTION", "PRIORITY", "MIXED", UNTYPED),
                            topic -> topic.attributes().getOrDefault(TYPE, UNTYPED),
                            (patch, type) -> patch.withAttribute(TYPE, type)),
                    new Setting<>(
                            "permission",
                            Values.oneOf("read-write", "read", "write", "none"),
                            topic -> permission(topic.permission()),
                            (patch, word) -> patch.with(ConfigPatch.READ_WRITE, PERMISSIONS.getOrDefault(word, 0))),
                    new Setting<>(
                            "retention",
                            Values.RETENTION,
                            ReservedTime::of,
                            (patch, time) -> ReservedTime.patch(patch, orDefault(time))),
                    new Setting<>(
                            "retention-size",
                            Values.RETENTION_SIZE,
                            ReservedSize::of,
                            (patch, size) -> ReservedSize.patch(patch, orDefault(size))),
                    member("ordered", Values.BOOLEAN, "order", TopicConfig::ordered)));

    /// The keys for dead-letter topics. The broker creates these topics, and only their retention can be
    /// configured.
    static final Settings<TopicConfig> OF_DEAD_LETTERS = new Settings<>(
            "dead-letter topic",
            OF_TOPIC.usual,
            OF_TOPIC.initial,
            OF_TOPIC.hasFixedPlacement,
            OF_TOPIC.edits,
            OF_TOPIC.all.stream()
                    .filter(setting -> setting.key().startsWith("retention"))
                    .toList());

    static final Settings<GroupConfig> OF_GROUP = new Settings<>(
            "group",
            GroupConfig::named,
            _ -> Map.of(),
            _ -> false,
            Edit.PutGroup::new,
            List.<Setting<GroupConfig>>of(
                    member("consumes", Values.BOOLEAN, "consumeEnable", GroupConfig::consumeEnabled),
                    member("broadcasts", Values.BOOLEAN, "consumeBroadcastEnable", GroupConfig::broadcastEnabled),
                    member("ordered", Values.BOOLEAN, "consumeMessageOrderly", GroupConfig::orderly),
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
                            RetryDelays::patch),
                    new Setting<>(
                            "priority-factor",
                            Values.count(0, 100),
                            group -> group.attributes().getOrDefault(Attributes.PRIORITY_FACTOR, "100"),
                            (patch, percent) -> patch.withAttribute(Attributes.PRIORITY_FACTOR, percent))));

    /// Returns a setting that maps to the field `name` of the configuration's JSON.
    private static <C extends NamedConfig<C>> Setting<C> member(
            String key, Values values, String name, Function<C, Object> value) {
        return new Setting<>(key, values, value.andThen(Object::toString), field(name));
    }

    /// Returns a function that patches one field. Numbers and Booleans are parsed from strings.
    private static BiFunction<ConfigPatch, String, ConfigPatch> field(String name) {
        return (patch, text) -> patch.with(name, new JsonValue.Text(text));
    }

    private static String orDefault(String canonical) {
        return canonical.isEmpty() ? "default" : canonical;
    }

    private static String permission(int bits) {
        return PERMISSIONS.entrySet().stream()
                .filter(entry -> entry.getValue() == (bits & Permission.READ_WRITE))
                .map(Map.Entry::getKey)
                .findFirst()
                .orElseThrow();
    }

    List<String> keys() {
        return all.stream().map(Setting::key).toList();
    }

    /// Returns a copy of `config` with the given key-value pairs applied.
    C with(Map<String, String> values, C config) {
        return patch(values, List.of(config)).applyTo(config);
    }

    /// Returns the patch that sets the given key-value pairs. Omits values that all `configs` already have, so that
    /// an equivalent representation, such as an exponential retry policy, is not overwritten.
    ConfigPatch patch(Map<String, String> values, Collection<C> configs) {
        var patch = ConfigPatch.NONE;
        for (var setting : all) {
            var value = values.get(setting.key());
            if (value == null) continue;
            boolean isSet = configs.stream().map(setting.value()).allMatch(value::equals);
            if (!isSet || INTERDEPENDENT.contains(setting.key()))
                patch = setting.patch().apply(patch, value);
        }
        return patch;
    }

    /// Returns the settings that differ between two configurations.
    List<Change.Detail> differences(C before, C after) {
        var details = new ArrayList<Change.Detail>();
        for (var setting : all) {
            var old = setting.value().apply(before);
            var now = setting.value().apply(after);
            if (!old.equals(now)) details.add(new Change.Detail(setting.key(), old, now));
        }
        return details;
    }

    /// Returns the settings of a configuration that differ from the defaults.
    List<Change.Detail> nonDefault(C config) {
        return differences(usual.apply(config.name()), config).stream()
                .map(detail -> new Change.Detail(detail.setting(), "", detail.after()))
                .toList();
    }
}
