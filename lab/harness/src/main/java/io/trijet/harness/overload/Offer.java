// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.overload;

import java.util.concurrent.TimeUnit;

/// The schedule of one step: an open loop of `perSecond` sends per second for `seconds`, regardless of their outcomes,
/// or a closed loop if `perSecond` is 0. Sends are numbered from 0, and `id` distinguishes them from those of other
/// steps.
record Offer(int id, long perSecond, int seconds) {
    /// The maximum number of sends in one load step; recording each takes a few bits of memory.
    static final int MAX_SENDS = 1 << 29;

    Offer {
        if (perSecond * seconds > MAX_SENDS)
            throw new IllegalArgumentException(perSecond + " sends per second for " + seconds + " s are more than the "
                    + MAX_SENDS + " that a step can record");
    }

    boolean isClosedLoop() {
        return perSecond == 0;
    }

    long count() {
        return isClosedLoop() ? MAX_SENDS : perSecond * seconds;
    }

    long nanos() {
        return TimeUnit.SECONDS.toNanos(seconds);
    }

    /// Returns the scheduled time of an open-loop send, relative to the start of the step.
    long dueNanos(int number) {
        return TimeUnit.SECONDS.toNanos(number) / perSecond;
    }
}
