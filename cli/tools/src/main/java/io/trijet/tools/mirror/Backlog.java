// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.mirror;

/// What waits to be copied from one queue, as far as it is known. Times are epoch milliseconds. Any thread.
final class Backlog {
    /// `waiting` is -1 while the source cannot be read. `behindMillis` is never below the age of the oldest message
    /// that was seen waiting, and grows while nothing is known. `succeededMillis` is 0 before the first success.
    record Lag(long waiting, long behindMillis, long succeededMillis) {}

    private long nextOffset;
    private long endOffset;
    private boolean isKnown;
    /// No message that waits was stored earlier.
    private long oldestMillis;
    private long succeededMillis;

    Backlog(long nowMillis) {
        oldestMillis = nowMillis;
    }

    /// The source has answered, and all before `next` is copied.
    synchronized void saw(long next, long end) {
        nextOffset = next;
        endOffset = end;
        isKnown = true;
    }

    /// The oldest message that waits was stored then, or later.
    synchronized void waitsSince(long storedMillis) {
        oldestMillis = storedMillis;
    }

    /// A round has copied all before `next`, which may be nothing new.
    synchronized void succeeded(long next, long nowMillis) {
        nextOffset = next;
        succeededMillis = nowMillis;
        if (next >= endOffset) oldestMillis = nowMillis;
    }

    synchronized void lostSight() {
        isKnown = false;
    }

    synchronized Lag lag(long nowMillis) {
        long waiting = isKnown ? Math.max(0, endOffset - nextOffset) : -1;
        return new Lag(waiting, waiting == 0 ? 0 : Math.max(0, nowMillis - oldestMillis), succeededMillis);
    }
}
