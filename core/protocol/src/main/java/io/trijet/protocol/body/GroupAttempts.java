// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.body;

import io.trijet.protocol.json.JsonObject;
import io.trijet.protocol.json.JsonValue;
import java.util.SortedMap;
import java.util.TreeMap;

/// How the attempts of consumer groups to process messages ended in the last minute, as one replica counted them.
public record GroupAttempts(SortedMap<String, Counts> byGroup) implements JsonBody {
    /// The maximum number of groups in one request.
    public static final int MAX_GROUPS = 100;

    /// One group's delivery attempts and failures. `failed` may exceed `attempts`, because a failed message may
    /// have been pulled before the counted period or from another replica.
    public record Counts(long attempts, long failed) {
        public Counts plus(Counts other) {
            return new Counts(attempts + other.attempts, failed + other.failed);
        }

        /// Returns whether practically all attempts fail. 90% is enough, because the newest attempts have not ended
        /// yet.
        public boolean onlyFails() {
            return failed > 0 && 10 * failed >= 9 * attempts;
        }
    }

    public static GroupAttempts fromJson(JsonValue value) {
        var byGroup = new TreeMap<String, Counts>();
        for (var each : JsonObject.asObject("attempts", value).objects("groups"))
            byGroup.put(each.requiredText("group"), new Counts(each.number("attempts", 0), each.number("failed", 0)));
        return new GroupAttempts(byGroup);
    }

    @Override
    public JsonObject toJson() {
        return JsonObject.builder()
                .put(
                        "groups",
                        byGroup.entrySet(),
                        each -> JsonObject.builder()
                                .put("group", each.getKey())
                                .put("attempts", each.getValue().attempts)
                                .put("failed", each.getValue().failed)
                                .build())
                .build();
    }
}
