// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.body;

import io.trijet.protocol.json.JsonObject;
import io.trijet.protocol.json.JsonValue;
import java.util.List;

/// The queues that a client has locked (RocketMQ: `LockBatchResponseBody`).
public record LockedQueues(List<MessageQueue> queues) implements JsonBody {
    public LockedQueues {
        queues = List.copyOf(queues);
    }

    public static LockedQueues fromJson(JsonValue value) {
        var object = JsonObject.asObject("locked queues", value);
        return new LockedQueues(object.list("lockOKMQSet", MessageQueue::fromJson));
    }

    @Override
    public JsonObject toJson() {
        return JsonObject.builder().put("lockOKMQSet", queues, JsonBody::toJson).build();
    }
}
