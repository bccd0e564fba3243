// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.admin;

import io.trijet.protocol.body.GroupConfig;
import io.trijet.shard.state.Catalog;
import io.trijet.shard.state.Delivery;
import io.trijet.shard.timer.DelayRules;
import io.trijet.shard.timer.Timers;
import java.util.Objects;
import java.util.function.Supplier;

/// Distinguishes a popped message that waits for its retry from one that a consumer is working on. Both are invisible;
/// but a version 5 consumer reports a failure by hiding the message for exactly its group's retry delay. Owned by the
/// shard's lane.
public record RetryWaits(Supplier<? extends Catalog> catalog, Timers timers) {
    boolean isInProgress(String group, Delivery delivery) {
        if (delivery.attempt() == 0 || delivery.dueMillis() <= timers.clock().wallMillis()) return false;
        if (delivery.isOffer()) return true;
        var config = Objects.requireNonNullElse(catalog.get().group(group), GroupConfig.named(group));
        var delays = DelayRules.retryMillis(config, timers.limits());
        long delayMillis = delays.get(Math.min(delivery.attempt(), delays.size()) - 1);
        return delivery.dueMillis() - delivery.poppedMillis() != delayMillis;
    }
}
