// SPDX-License-Identifier: Apache-2.0
package io.trijet.mirror;

import java.util.concurrent.CompletableFuture;

/// Advances its clock instead of waiting.
final class SkippingTimer implements MirrorTimer {
    private long nowNanos;

    @Override
    public CompletableFuture<Void> after(long nanos) {
        nowNanos += nanos;
        return Steps.done();
    }

    @Override
    public long nanos() {
        return nowNanos;
    }

    @Override
    public long wallMillis() {
        return nowNanos / 1_000_000;
    }
}
