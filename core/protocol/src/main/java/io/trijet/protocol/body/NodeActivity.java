// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.body;

import io.trijet.protocol.json.JsonObject;
import io.trijet.protocol.json.JsonValue;
import java.util.List;

/// The events that one node has observed, and the entities that it currently throttles. Events are numbered from 1,
/// starting at `startedMillis`.
public record NodeActivity(long startedMillis, List<Event> events, List<Throttled> throttled) implements JsonBody {
    /// One event. `who` names the user who caused it, and is empty if no user did.
    public record Event(long number, long atMillis, String kind, String text, String who) {
        private static Event fromJson(JsonValue value) {
            var event = JsonObject.asObject("an event", value);
            return new Event(
                    event.number("number", 0),
                    event.number("atMillis", 0),
                    event.requiredText("kind"),
                    event.requiredText("text"),
                    event.text("who", ""));
        }

        private JsonObject toJson() {
            return JsonObject.builder()
                    .put("number", number)
                    .put("atMillis", atMillis)
                    .put("kind", kind)
                    .put("text", text)
                    .put("who", who)
                    .build();
        }
    }

    /// An entity (`who`) that exceeded its `quota` in the last minute, and the consumer groups delayed as a result.
    public record Throttled(String who, String quota, String limit, List<String> groups) {
        public Throttled {
            groups = List.copyOf(groups);
        }

        private static Throttled fromJson(JsonValue value) {
            var one = JsonObject.asObject("a quota", value);
            return new Throttled(
                    one.requiredText("who"), one.requiredText("quota"), one.requiredText("limit"), one.texts("groups"));
        }

        private JsonObject toJson() {
            return JsonObject.builder()
                    .put("who", who)
                    .put("quota", quota)
                    .put("limit", limit)
                    .put("groups", groups, JsonValue.Text::new)
                    .build();
        }
    }

    public NodeActivity {
        events = List.copyOf(events);
        throttled = List.copyOf(throttled);
    }

    public static NodeActivity fromJson(JsonValue value) {
        var object = JsonObject.asObject("a node's activity", value);
        return new NodeActivity(
                object.number("startedMillis", 0),
                object.list("events", Event::fromJson),
                object.list("throttled", Throttled::fromJson));
    }

    @Override
    public JsonObject toJson() {
        return JsonObject.builder()
                .put("startedMillis", startedMillis)
                .put("events", events, Event::toJson)
                .put("throttled", throttled, Throttled::toJson)
                .build();
    }
}
