// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.pull;

/// Decides the response to a pull from where its offset lies in the queue. Pure.
final class OffsetRule {
    /// The messages of one queue that a node may serve: `[min, visible)`; `next` is the offset the next message
    /// gets, which is past `visible` while messages are not safe yet.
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

    /// Only a leader may say that an offset is wrong (`PULL_OFFSET_MOVED` makes the client commit another one): a
    /// follower that lags, or that began later, knows less than the consumer who asks it.
    static Verdict judge(long offset, Range range, boolean leading) {
        if (range.min <= offset && offset < range.visible) return new Verdict.Here();
        if (offset < range.min) return leading ? new Verdict.Moved(range.min) : new Verdict.AtLeader();
        if (offset <= range.next || !leading) return new Verdict.Later();
        return new Verdict.Moved(range.next);
    }
}
