// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime;

import io.trijet.environment.Clock;
import java.util.TimeZone;

/// The machine's monotonic and wall clock.
public final class SystemClock implements Clock {
    @Override
    public long nanos() {
        return System.nanoTime();
    }

    @Override
    public long wallMillis() {
        return System.currentTimeMillis();
    }

    @Override
    public long zoneOffsetMillis() {
        return TimeZone.getDefault().getOffset(wallMillis());
    }
}
