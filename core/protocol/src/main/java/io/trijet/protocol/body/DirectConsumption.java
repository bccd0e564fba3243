// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.body;

import io.trijet.protocol.json.JsonObject;

/// What a consumer's listener made of a message that a tool sent it (RocketMQ: `ConsumeMessageDirectlyResult`).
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
