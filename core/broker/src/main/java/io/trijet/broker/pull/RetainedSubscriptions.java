// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.pull;

import io.trijet.environment.MemoryAccount;
import io.trijet.environment.MemoryHolder;
import io.trijet.protocol.body.Subscription;
import io.trijet.shard.ShardContext;
import io.trijet.shard.request.Exchange;
import java.util.IdentityHashMap;

/// Charges the large subscriptions of groups whose pulls wait, once for all pulls that share one. Owned by the shard's
/// lane.
///
/// A registration is charged only until it is replaced, whereas a pull keeps its subscription for as long as it waits.
final class RetainedSubscriptions {
    /// The size up to which a subscription is not worth an entry here.
    private static final int SMALL_BYTES = 512;

    private static final class Usage {
        private final int bytes;
        private int pullCount;

        Usage(int bytes) {
            this.bytes = bytes;
        }
    }

    private final MemoryAccount memory;
    private final IdentityHashMap<Subscription, Usage> usages = new IdentityHashMap<>();

    RetainedSubscriptions(ShardContext context) {
        memory = context.account(MemoryHolder.WAITING_POLLS);
    }

    /// Charges the subscription until the exchange has ended, and all others that retain it.
    void retain(Subscription subscription, Exchange exchange) {
        var known = usages.get(subscription);
        int bytes = known == null ? subscription.roughBytes() : known.bytes;
        if (bytes <= SMALL_BYTES) return;
        var usage = usages.computeIfAbsent(subscription, _ -> new Usage(bytes));
        if (usage.pullCount++ == 0) memory.reserve(bytes);
        exchange.whenEnded(() -> {
            if (--usage.pullCount > 0) return;
            usages.remove(subscription);
            memory.release(bytes);
        });
    }
}
