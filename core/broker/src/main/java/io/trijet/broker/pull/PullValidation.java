// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.pull;

import io.trijet.broker.group.ConsumerOffsets;
import io.trijet.broker.group.StaleOffsets;
import io.trijet.environment.ColdReadException;
import io.trijet.protocol.PullSysFlag;

/// Validates the offsets in a pull: first whether they may belong to an earlier generation (`StaleOffsets`), then where
/// they lie in the queue (`OffsetRule`). Stateless; used on the shard's lane.
record PullValidation(StaleOffsets stale, ConsumerOffsets offsets, PullableQueues queues) {
    boolean admitsCommit(PendingPull pulling) {
        if (isBeyondEnd(pulling)) return false;
        try {
            return !isChecked(pulling) || stale.admitsCommit(pulling.reader(), pulling.pull.commitOffset());
        } catch (ColdReadException _) {
            return false; // A commit that waited could undo a later one. The consumer commits again.
        }
    }

    OffsetRule.Verdict verdict(PendingPull pulling) throws ColdReadException {
        var pull = pulling.pull;
        var range = queues.range(pulling.queue);
        if (meansLatest(pull.queueOffset(), range.next()) && queues.isLeading()) {
            stale.lookedUp(pulling.client(), pulling.queue, range.next());
            return new OffsetRule.Verdict.Moved(range.next());
        }
        if (followsFailedQuery(pulling) && queues.isLeading()) {
            var committed = offsets.committed(pull.group(), pulling.queue);
            if (committed.isPresent())
                return new OffsetRule.Verdict.Moved(Math.clamp(committed.getAsLong(), range.min(), range.next()));
        }
        boolean isChecked = isChecked(pulling);
        if (isChecked) {
            boolean isPush = isLongPoll(pulling) && !PullSysFlag.has(pull.sysFlag(), PullSysFlag.LITE_PULL);
            var instead = stale.correction(pulling.reader(), pull.queueOffset(), isPush);
            if (instead.isPresent()) return rewound(instead.getAsLong());
        }
        if (pull.queueOffset() > range.next() && isBeyondEnd(pulling))
            return new OffsetRule.Verdict.Moved(stale.correctionBeyond(pulling.reader(), range.next()));
        pulling.isTrusted = isChecked && pull.queueOffset() <= range.next();
        if (pulling.isTrusted) stale.recordReturned(pulling.reader(), pull.queueOffset());
        if (pulling.scanFrom < range.min() && !queues.knowsMinOffsets()) return new OffsetRule.Verdict.AtLeader();
        return OffsetRule.decide(pulling.scanFrom, range, queues.isLeading());
    }

    /// Returns true if `offset` is `Long.MAX_VALUE` or `Integer.MAX_VALUE`, which some clients send to mean the end
    /// of the queue.
    private static boolean meansLatest(long offset, long end) {
        return offset > end && (offset == Long.MAX_VALUE || offset == Integer.MAX_VALUE);
    }

    /// Returns true for a long poll at -1. An ordered Java 4.9 consumer sends it if the offset query before its first
    /// pull has failed, and then commits the offset to which it is moved.
    private static boolean followsFailedQuery(PendingPull pulling) {
        return pulling.pull.queueOffset() == -1 && isLongPoll(pulling);
    }

    private OffsetRule.Verdict rewound(long offset) {
        boolean decides = queues.isLeading() || offsets.answersWithoutLeader();
        return decides ? new OffsetRule.Verdict.Moved(offset) : new OffsetRule.Verdict.AtLeader();
    }

    private boolean isChecked(PendingPull pulling) {
        return stale.isValidating() && stale.isChecked(pulling.reader()) && !pulling.isVerified();
    }

    /// Returns true if this node is the leader and a long poll requests an offset beyond the queue's end. Pulls
    /// that do not wait are exempt, because they may only be probing for the end. So are clients that verify their
    /// offsets themselves.
    private boolean isBeyondEnd(PendingPull pulling) {
        return isLongPoll(pulling)
                && pulling.pull.queueOffset() > queues.range(pulling.queue).next()
                && queues.isLeading()
                && !pulling.isVerified();
    }

    private static boolean isLongPoll(PendingPull pulling) {
        return PullSysFlag.has(pulling.pull.sysFlag(), PullSysFlag.SUSPEND);
    }
}
