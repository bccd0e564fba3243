// SPDX-License-Identifier: Apache-2.0
package io.trijet.dispatch.race;

import io.trijet.environment.Clock;

/// A clock that always reads 0, and so adds no shared state to a scenario.
public final class StoppedClock implements Clock {
    @Override
    public long nanos() {
        return 0;
    }

    @Override
    public long wallMillis() {
        return 0;
    }
}
