// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol;

import io.trijet.protocol.body.GroupConfig;
import io.trijet.protocol.json.JsonObject;
import java.util.Collections;

/// Pauses or resumes a consumer group on one broker name, with a request that every version supports. It carries the
/// group's `current` configuration there, because a leader of an earlier version stores all of it.
public record PauseGroupCall(String brokerName, GroupConfig current, boolean isPaused)
        implements OperatorCall<CallOutcome.Applied> {
    @Override
    public Request.Encodable content() {
        var changed = current.with(
                JsonObject.builder().put("consumeEnable", !isPaused).build());
        // A request lists attribute changes, so an empty map leaves the attributes unchanged.
        return new CatalogRequest.CreateGroup(changed.withAttributes(Collections.emptySortedMap()), true);
    }

    @Override
    public Fields header() {
        return Fields.of("bname", brokerName);
    }

    @Override
    public CallOutcome<CallOutcome.Applied> outcome(Result result) {
        return CallOutcome.ofChange(result);
    }
}
