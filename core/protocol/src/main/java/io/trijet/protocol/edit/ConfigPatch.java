// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.edit;

import io.trijet.protocol.body.NamedConfig;
import io.trijet.protocol.body.SettingsChange;
import io.trijet.protocol.body.TopicConfig;
import io.trijet.protocol.json.JsonObject;
import io.trijet.protocol.json.JsonValue;
import io.trijet.protocol.json.MalformedJsonException;
import io.trijet.protocol.text.InvalidValue;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/// The fields and attributes that an edit changes in a topic's or consumer group's config. All others keep their
/// values.
///
/// Fields have the names of RocketMQ's JSON members. Topics also have `QUEUES` and `READ_WRITE`, which are applied
/// first. Attributes are removed, then set.
public record ConfigPatch(SortedMap<String, JsonValue> fields, SettingsChange attributes) {
    /// A field that sets the number of write queues, and raises the number of read queues to at least that.
    public static final String QUEUES = "queues";

    /// A field that sets the read and write bits of the permission, and keeps its other bits.
    public static final String READ_WRITE = "readWrite";

    public static final ConfigPatch NONE =
            new ConfigPatch(new TreeMap<>(), new SettingsChange(new TreeMap<>(), List.of()));

    private static final int READ_WRITE_BITS = 0b110;
    private static final Set<String> NOT_FIELDS = Set.of("attributes", "topicName", "groupName", "topicFilterType");

    public ConfigPatch {
        fields = Collections.unmodifiableSortedMap(new TreeMap<>(fields));
    }

    /// Returns the patch equivalent to a RocketMQ update request: it sets every field of `config`, removes the
    /// attributes named `-name`, and sets those named `+name` or `name`.
    public static ConfigPatch allOf(NamedConfig<?> config) {
        var set = new TreeMap<String, String>();
        var removed = new ArrayList<String>();
        config.attributes().forEach((name, value) -> {
            if (name.startsWith("-")) {
                set.remove(name.substring(1));
                removed.add(name.substring(1));
            } else {
                set.put(name.startsWith("+") ? name.substring(1) : name, value);
            }
        });
        return new ConfigPatch(fieldsOf(config), new SettingsChange(set, removed));
    }

    /// Returns the smallest patch that turns `before` into `after`.
    public static <C extends NamedConfig<C>> ConfigPatch between(C before, C after) {
        var fields = fieldsOf(after);
        fieldsOf(before).forEach((name, value) -> fields.remove(name, value));
        var set = new TreeMap<>(after.attributes());
        before.attributes().forEach(set::remove);
        var removed = before.attributes().keySet().stream()
                .filter(name -> !after.attributes().containsKey(name))
                .toList();
        return new ConfigPatch(fields, new SettingsChange(set, removed));
    }

    public ConfigPatch with(String field, JsonValue value) {
        var changed = new TreeMap<>(fields);
        changed.put(field, value);
        return new ConfigPatch(changed, attributes);
    }

    public ConfigPatch with(String field, long value) {
        return with(field, JsonValue.Numeric.of(value));
    }

    public ConfigPatch with(String field, boolean value) {
        return with(field, new JsonValue.Bool(value));
    }

    public ConfigPatch withAttribute(String name, String value) {
        var set = new TreeMap<>(attributes.set());
        set.put(name, value);
        return new ConfigPatch(fields, new SettingsChange(set, attributes.removed()));
    }

    public ConfigPatch withoutAttribute(String name) {
        var set = new TreeMap<>(attributes.set());
        set.remove(name);
        var removed = Stream.concat(attributes.removed().stream(), Stream.of(name));
        return new ConfigPatch(fields, new SettingsChange(set, removed.toList()));
    }

    /// Returns why the patch cannot be applied to this kind of config: an unknown field, or a value of the wrong
    /// type.
    public <C extends NamedConfig<C>> Optional<InvalidValue> validate(C config) {
        var known = new TreeSet<>(fieldsOf(config).keySet());
        if (config instanceof TopicConfig) known.addAll(List.of(QUEUES, READ_WRITE));
        for (var field : fields.entrySet()) {
            if (!known.contains(field.getKey()))
                return Optional.of(new InvalidValue("unknown field '" + field.getKey() + "'; valid fields: " + known));
            if (field.getValue() instanceof JsonValue.Null)
                return Optional.of(new InvalidValue(field.getKey() + " has no value"));
        }
        try {
            var _ = applyTo(config);
            return Optional.empty();
        } catch (MalformedJsonException e) {
            return Optional.of(new InvalidValue(String.valueOf(e.getMessage())));
        }
    }

    /// Returns the patched config. The patch must be valid for it.
    public <C extends NamedConfig<C>> C applyTo(C config) {
        var named = fieldsAsJson();
        var members = config instanceof TopicConfig topic ? NamedConfig.join(derived(topic, named), named) : named;
        var after = new TreeMap<>(config.attributes());
        attributes.removed().forEach(after::remove);
        after.putAll(attributes.set());
        return config.with(members).withAttributes(after);
    }

    /// Translates `QUEUES` and `READ_WRITE` into the topic's own fields.
    private JsonObject derived(TopicConfig topic, JsonObject named) {
        var resized = fields.containsKey(QUEUES) ? topic.withWriteQueues(named.integer(QUEUES, 0)) : topic;
        int bits = named.integer(READ_WRITE, topic.permission()) & READ_WRITE_BITS;
        return JsonObject.builder()
                .put("readQueueNums", resized.readQueues())
                .put("writeQueueNums", resized.writeQueues())
                .put("perm", (topic.permission() & ~READ_WRITE_BITS) | bits)
                .build();
    }

    JsonObject fieldsAsJson() {
        var object = JsonObject.builder();
        fields.forEach(object::put);
        return object.build();
    }

    private static SortedMap<String, JsonValue> fieldsOf(NamedConfig<?> config) {
        var fields = byName(config.toJson());
        fields.keySet().removeAll(NOT_FIELDS);
        return fields;
    }

    static SortedMap<String, JsonValue> byName(JsonObject object) {
        var members = new TreeMap<String, JsonValue>();
        for (var member : object.members()) members.put(JsonObject.asText("a field", member.key()), member.value());
        return members;
    }
}
