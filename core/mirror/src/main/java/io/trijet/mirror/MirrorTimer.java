// SPDX-License-Identifier: Apache-2.0
package io.trijet.mirror;

import io.trijet.environment.Clock;
import java.util.concurrent.CompletableFuture;

/// The clock and timers of a mirror.
public interface MirrorTimer extends Clock {
    /// Returns a future that completes after the given delay, on the mirror's thread.
    CompletableFuture<Void> after(long nanos);
}
