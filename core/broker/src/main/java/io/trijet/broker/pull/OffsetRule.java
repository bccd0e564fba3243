// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.pull;

/// Decides the response to a pull from where its offset lies in the queue. Pure.
final class OffsetRule {
    /// The offsets of one queue that a node may serve: `[min, visible)`. `next` is the offset of the next appended
    /// message, and exceeds `visible` while messages are uncommitted.
    record Range(long min, long visible, long next) {
        Range {
            assert min <= visible : min + " > " + visible;
            assert visible <= next : visible + " > " + next;
        }
    }

    sealed interface Verdict {
        /// There are messages at the offset.
        record Here() implements Verdict {}

        /// There may be a message at the offset later.
        record Later() implements Verdict {}

        /// There will never be a message at the offset: the consumer must continue at `offset`.
        record Moved(long offset) implements Verdict {}

        /// This replica lacks the messages; the leader may have them.
        record AtLeader() implements Verdict {}
    }

    private OffsetRule() {}

    /// Decides how to respond to a pull at `offset`. Only a leader may declare an offset invalid, because
    /// `PULL_OFFSET_MOVED` makes the client commit another one. A follower that lags, or whose log starts later,
    /// may lack a valid offset.
    static Verdict decide(long offset, Range range, boolean leading) {
        if (range.min <= offset && offset < range.visible) return new Verdict.Here();
        if (offset < range.min) return leading ? new Verdict.Moved(range.min) : new Verdict.AtLeader();
        if (offset <= range.next || !leading) return new Verdict.Later();
        return new Verdict.Moved(range.next);
    }
}
