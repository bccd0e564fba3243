// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.body;

import io.trijet.protocol.json.JsonObject;

/// The result of a consumer's listener for a message that a tool sent to it (RocketMQ: `ConsumeMessageDirectlyResult`).
public record DirectConsumption(boolean isConsumed, long spentMillis) implements JsonBody {
    @Override
    public JsonObject toJson() {
        return JsonObject.builder()
                .put("autoCommit", true)
                .put("consumeResult", isConsumed ? "CR_SUCCESS" : "CR_LATER")
                .put("spentTimeMills", spentMillis)
                .build();
    }
}
