// SPDX-License-Identifier: Apache-2.0
package io.trijet.offline.backup;

import io.trijet.broker.backup.LogThread;
import io.trijet.environment.Meter;
import io.trijet.environment.Tuning;
import io.trijet.runtime.EventLoops;
import io.trijet.runtime.SystemClock;
import java.util.concurrent.CompletableFuture;

/// Starts the real thread on which a command opens and changes logs.
public final class LogThreads {
    private LogThreads() {}

    public static LogThread start() {
        var clock = new SystemClock();
        var failed = new CompletableFuture<Void>();
        var loops = new EventLoops(1, clock, 1, failed::completeExceptionally);
        return new LogThread(
                loops.lane("logs"),
                clock,
                Meter.NONE,
                answer -> CompletableFuture.anyOf(answer, failed).join(),
                loops::close,
                Tuning.STANDARD);
    }
}
