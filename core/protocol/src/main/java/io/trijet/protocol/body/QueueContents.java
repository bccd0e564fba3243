// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.body;

import io.trijet.protocol.json.JsonObject;
import java.util.List;
import java.util.Optional;

/// Index entries of one queue (RocketMQ: `QueryConsumeQueueResponseBody`). If the request named a group, also includes
/// its subscription to the topic, or the reason why that is unknown.
public record QueueContents(
        long minOffset,
        long maxOffset,
        List<Entry> entries,
        Optional<Subscription> subscription,
        Optional<String> filter)
        implements JsonBody {
    /// The index entry of one message. `matches` is whether the requested group's subscription selects it.
    public record Entry(long physicalOffset, int size, int tagHash, boolean matches) {
        JsonObject toJson() {
            return JsonObject.builder()
                    .put("eval", matches)
                    .put("physicOffset", physicalOffset)
                    .put("physicSize", size)
                    .put("tagsCode", tagHash)
                    .build();
        }
    }

    public QueueContents {
        entries = List.copyOf(entries);
    }

    @Override
    public JsonObject toJson() {
        var body = JsonObject.builder()
                .put("maxQueueIndex", maxOffset)
                .put("minQueueIndex", minOffset)
                .put("queueData", entries, Entry::toJson)
                .putIfPresent("filterData", filter);
        subscription.ifPresent(wanted -> body.put("subscriptionData", wanted.toJson()));
        return body.build();
    }
}
