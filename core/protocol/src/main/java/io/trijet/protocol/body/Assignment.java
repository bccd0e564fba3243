// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.body;

import io.trijet.protocol.json.JsonObject;
import java.util.List;

/// The queues assigned to a client, for pulling or popping (RocketMQ: `QueryAssignmentResponseBody`).
public record Assignment(List<MessageQueue> queues, RequestMode mode) implements JsonBody {
    /// Way in which a client gets its messages (RocketMQ: `MessageRequestMode`).
    public enum RequestMode {
        PULL,
        POP
    }

    public Assignment {
        queues = List.copyOf(queues);
    }

    /// Returns a response body without an assignment, so that the client keeps its queues. An empty assignment
    /// would make it release them.
    public static JsonBody none() {
        return JsonObject.builder()::build;
    }

    @Override
    public JsonObject toJson() {
        return JsonObject.builder()
                .put("messageQueueAssignments", queues, this::assigned)
                .build();
    }

    private JsonObject assigned(MessageQueue queue) {
        return JsonObject.builder()
                .put("messageQueue", queue.toJson())
                .put("mode", mode.name())
                .build();
    }
}
