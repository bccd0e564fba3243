// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.request;

import io.trijet.environment.Lane;
import io.trijet.shard.ShardContext;
import org.jspecify.annotations.Nullable;

/// One timer for many deadlines: fires at the earliest one set since it last fired. Owned by the shard's lane.
public final class DueAlarm {
    private final ShardContext context;
    private final Runnable ring;
    private Lane.@Nullable Timer timer;
    private long atNanos;

    public DueAlarm(ShardContext context, Runnable ring) {
        this.context = context;
        this.ring = ring;
    }

    public void cancel() {
        if (timer != null) timer.cancel();
        timer = null;
    }

    public void atNanos(long nanos) {
        if (timer != null && atNanos - nanos <= 0) return;
        if (timer != null) timer.cancel();
        atNanos = nanos;
        timer = context.lane().at(nanos, () -> {
            timer = null;
            ring.run();
        });
    }
}
