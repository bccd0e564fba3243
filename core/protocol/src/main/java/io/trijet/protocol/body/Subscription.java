// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.body;

import io.trijet.protocol.json.JsonObject;
import io.trijet.protocol.json.JsonValue;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// A group's subscription to a topic (RocketMQ: `SubscriptionData`). `tagHashes` include the Java string hashes of
/// the tags; with `*` both sets are empty.
public record Subscription(
        String topic,
        String expression,
        List<String> tags,
        Set<Integer> tagHashes,
        long version,
        String expressionType,
        boolean classFilter)
        implements JsonBody {
    public static final String ALL = "*";
    public static final String TAG = "TAG";

    public Subscription {
        tags = List.copyOf(tags);
        tagHashes = tagHashes.size() <= 2 ? Set.copyOf(tagHashes) : new SortedHashes(tagHashes);
    }

    /// Creates a subscription from a tag expression: `*`, or tags separated by `||` (RocketMQ:
    /// `FilterAPI.buildSubscriptionData`).
    public static Subscription ofTags(String topic, String expression, long version) {
        var tags = new LinkedHashSet<String>();
        boolean everything = expression.isBlank() || expression.equals(ALL);
        if (!everything) {
            for (var tag : expression.split("\\|\\|", -1)) {
                // RocketMQ removes only ASCII spaces and control characters, so a tag may end in another space.
                tags.add(tag.trim());
                // Released versions removed those too, and subscriptions may rely on it.
                tags.add(tag.strip());
            }
            tags.remove("");
        }
        var hashes = new LinkedHashSet<Integer>();
        for (var tag : tags) hashes.add(tag.hashCode());
        return new Subscription(topic, everything ? ALL : expression, List.copyOf(tags), hashes, version, TAG, false);
    }

    /// Creates a subscription from any type of expression (RocketMQ: `FilterAPI.build`).
    public static Subscription of(String topic, String type, String expression, long version) {
        return isTags(type)
                ? ofTags(topic, expression, version)
                : new Subscription(topic, expression, List.of(), Set.of(), version, type, false);
    }

    private static boolean isTags(String type) {
        return type.isEmpty() || type.equals(TAG);
    }

    public static Subscription fromJson(JsonValue value) {
        var object = JsonObject.asObject("a subscription", value);
        var hashes = new LinkedHashSet<Integer>();
        for (var code : object.array("codeSet")) hashes.add((int) JsonObject.asLong("codeSet", code));
        var tags = object.texts("tagsSet").stream().distinct().toList();
        // Go hashes a tag's UTF-8 bytes, and C++ parses it as a number. The client's own hashes stay, because Go does
        // not escape its tags, so that one with a backslash arrives changed. Without hashes, everything matches.
        if (!hashes.isEmpty()) for (var tag : tags) hashes.add(tag.hashCode());
        return new Subscription(
                object.requiredText("topic"),
                object.text("subString", ""),
                tags,
                hashes,
                object.number("subVersion", 0),
                object.text("expressionType", TAG),
                object.bool("classFilterMode", false));
    }

    /// Returns the approximate memory use in bytes.
    public int roughBytes() {
        int bytes = 200 + 2 * (topic.length() + expression.length() + expressionType.length());
        for (var tag : tags) bytes += 48 + 2 * tag.length();
        return bytes + 24 * tagHashes.size();
    }

    public boolean isTagExpression() {
        return isTags(expressionType);
    }

    /// Returns whether a message with this tag hash may match. The client removes false positives for tag
    /// expressions, and the broker for other expressions.
    public boolean matches(long tagHash) {
        return tagHashes.isEmpty() || tagHashes.contains((int) tagHash);
    }

    @Override
    public JsonObject toJson() {
        return JsonObject.builder()
                .put("classFilterMode", classFilter)
                .put(
                        "codeSet",
                        JsonValue.Array.of(tagHashes.stream()
                                .sorted()
                                .map(JsonValue.Numeric::of)
                                .toList()))
                .put("expressionType", expressionType)
                .put("subString", expression)
                .put("subVersion", version)
                .put("tagsSet", JsonValue.Array.ofTexts(tags))
                .put("topic", topic)
                .build();
    }
}
