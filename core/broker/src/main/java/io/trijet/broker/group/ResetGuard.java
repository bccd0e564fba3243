// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.group;

import io.trijet.environment.Address;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Decides which pulls and commits of one queue result from its reset, and which carry an offset from before it.
///
/// Requests do not carry this information, so the guard tracks the offsets returned to each connection since the reset.
/// Losing that state makes a consumer repeat messages from the group's offset on, but never undoes the reset. Owned by
/// the shard's lane.
public final class ResetGuard {
    static final int MAX_READERS = 6;
    static final int READER_BYTES = 160;
    /// The estimated heap size of a guard with its readers, key and map entry, excluding names.
    static final int BYTES = 416 + READER_BYTES * MAX_READERS;
    /// How long a consumer must pull after an offset reset before its commits are assumed to reflect the reset. A
    /// lite pull consumer that is polling may commit its old offset for two more commit intervals of 5 s.
    private static final long SETTLE_NANOS = Duration.ofSeconds(30).toNanos();
    /// How long commits of the old offset are expected after a consumer is notified of a reset. Go clients and
    /// older Java clients keep sending them for 10 s.
    private static final long MOVE_NANOS = Duration.ofSeconds(15).toNanos();
    /// The time within which a queue's previous owner releases it; clients rebalance every 20 s.
    private static final long LINGER_NANOS = Duration.ofMinutes(1).toNanos();

    private static final long IDLE_NANOS = Duration.ofMinutes(5).toNanos();
    private static final long NONE = -1;

    /// The pulls and commits of one connection since the reset.
    public final class Reader {
        private final Address client;
        /// The lowest offset that this consumer has pulled since the reset; `Long.MAX_VALUE` until its first
        /// pull is served.
        private long from = Long.MAX_VALUE;

        private long to = NONE;
        private long firstPullNanos;
        private boolean isSettled;
        /// Whether the reader has shown that it no longer holds an offset from before the reset.
        private boolean isCurrent;

        private long ignoredOffset = NONE;
        /// Whether the consumer keeps fetching, but its application appears to be stuck at the offset from
        /// before the reset. Its pulls then do not show that the reset has taken effect.
        private boolean hasStalled;

        private Reader(Address client) {
            this.client = client;
        }

        /// Records the next offset that a pull response returned to this reader.
        public void recordReturned(long nextOffset) {
            to = Math.max(to, nextOffset);
            givenTo = Math.max(givenTo, nextOffset);
        }

        private boolean hasPulled() {
            return to != NONE;
        }

        private boolean hasRead(long offset) {
            return from <= offset && offset <= to;
        }

        /// Returns true if the reader repeats an ignored commit although it has fetched beyond that offset,
        /// which means that its application is not polling.
        private boolean isStalledAt(long offset) {
            return isSettled && offset == ignoredOffset && offset < to;
        }

        /// Returns true if a commit of `offset` must result from consuming after the reset. The consumer must
        /// have pulled that offset since the reset, and must also have discarded its old offset. Pulling alone
        /// proves nothing, because after a rewind, prefetching soon reaches the old offset again.
        private boolean provesProgress(long offset) {
            boolean hasJumped = ignoredOffset != NONE && (ignoredOffset < from || offset < ignoredOffset);
            return hasRead(offset) && (isCurrent || hasJumped);
        }
    }

    private final long target;
    /// The tracked readers, least recently active first.
    private final List<Reader> readers = new ArrayList<>(1);

    /// The connections of a broadcasting group that were moved to the reset offset.
    private final Set<Address> moved = new HashSet<>();

    /// The start of the range of offsets that any reader has pulled, including evicted readers.
    private long givenFrom = NONE;

    private long givenTo = NONE;
    /// Whether a pull has requested the reset offset, or a broadcasting consumer was moved there.
    private boolean isFollowed;

    private boolean isAnnounced;
    private long announcedNanos;
    /// Whether a consumer committed an old offset well after it was last notified of the reset.
    private boolean isDisregarded;

    /// The time of the last commit that evidently carried an offset from before the reset, or of the first pull
    /// served after the reset, whichever is later.
    private long unopposedSinceNanos;

    private boolean isConfirmed;
    private long expiryNanos;

    ResetGuard(long target, long nowNanos) {
        this.target = target;
        expiryNanos = nowNanos + IDLE_NANOS;
    }

    /// Returns the reader for a request's connection, creating it if needed, and marks it as the most recently
    /// active.
    Reader reader(Address client, long nowNanos) {
        if (!isConfirmed) expiryNanos = nowNanos + IDLE_NANOS;
        var reader = readers.stream()
                .filter(each -> each.client.equals(client))
                .findFirst()
                .orElseGet(() -> new Reader(client));
        if (!readers.remove(reader) && readers.size() == MAX_READERS) readers.removeFirst();
        readers.add(reader);
        return reader;
    }

    /// Called when a consumer queries the group's offset. Clients do so when they are assigned a queue, so this
    /// consumer cannot hold an offset from before the reset.
    void queried(Reader reader) {
        reader.isCurrent = true;
    }

    /// Returns true if the pull may be served, and false if the consumer must be redirected to the group's current
    /// offset, `start`.
    ///
    /// A consumer that may have cached messages from before the reset is redirected even if it requests `start`, so
    /// that it drops them. Once one of its pulls has been served, it may seek freely.
    boolean admitsPull(Reader reader, long offset, long start, long nowNanos) {
        if (!reader.hasPulled()) {
            boolean isAtStart = offset == start || (target <= offset && offset < start);
            boolean follows = isAtStart && (isAnnounced || reader.isCurrent);
            isFollowed |= isAtStart;
            announce(nowNanos);
            if (!follows && !(isConfirmed && reader.isCurrent)) return false;
            reader.firstPullNanos = nowNanos;
            reader.to = offset;
        }
        if (givenFrom == NONE) {
            givenFrom = offset;
            unopposedSinceNanos = nowNanos;
        }
        reader.from = Math.min(reader.from, offset);
        reader.isSettled = nowNanos - reader.firstPullNanos >= SETTLE_NANOS;
        reader.hasStalled = reader.hasRead(reader.ignoredOffset) && reader.isStalledAt(reader.ignoredOffset);
        return true;
    }

    /// Returns true if the committed offset results from consuming since the reset. Once a consumer has pulled for
    /// `SETTLE_NANOS`, the offsets that it pulled may be committed on any connection.
    boolean admitsCommit(Reader reader, long offset, long start, long nowNanos) {
        if (offset == start) {
            reader.isCurrent = true;
            announce(nowNanos);
        }
        boolean isAdmitted = (isConfirmed && reader.isCurrent)
                || reader.provesProgress(offset)
                || (!reader.isStalledAt(offset)
                        && readers.stream()
                                .anyMatch(each -> each.isSettled && each.hasRead(offset) && !each.isStalledAt(offset)));
        if (isAdmitted) reader.isCurrent = true;
        else if (offset != start) ignore(reader, offset, nowNanos);
        return isAdmitted;
    }

    private void announce(long nowNanos) {
        isAnnounced = true;
        isDisregarded = false;
        announcedNanos = nowNanos;
    }

    private void ignore(Reader reader, long offset, long nowNanos) {
        reader.isCurrent = false;
        reader.ignoredOffset = offset;
        reader.hasStalled = reader.hasRead(offset) && reader.isStalledAt(offset);
        if (!wasGiven(offset) || reader.isStalledAt(offset)) unopposedSinceNanos = nowNanos;
        isDisregarded = (!isAnnounced || nowNanos - announcedNanos >= MOVE_NANOS)
                && readers.stream().noneMatch(each -> each.hasRead(offset));
    }

    private boolean wasGiven(long offset) {
        return givenFrom <= offset && offset <= givenTo;
    }

    /// Returns true if the offset reset can be considered complete without a commit: pulls have advanced, and no
    /// pre-reset offset has been committed for a minute. This covers groups that store their offsets elsewhere, or
    /// reconnect too often for their commits to be accepted.
    boolean advancesUnopposed(Reader reader, long nowNanos) {
        return givenTo > givenFrom
                && readers.stream().noneMatch(each -> each.hasStalled)
                && (reader.ignoredOffset == NONE || wasGiven(reader.ignoredOffset))
                && nowNanos - unopposedSinceNanos >= LINGER_NANOS;
    }

    boolean hasMoved(Address client) {
        return moved.contains(client);
    }

    /// Records that a broadcasting consumer was moved to the reset offset. The guard expires a minute after the
    /// first move.
    void move(Address client, long nowNanos) {
        if (moved.isEmpty()) expiryNanos = nowNanos + LINGER_NANOS;
        moved.add(client);
        isFollowed = true;
    }

    int bytes() {
        return BYTES + READER_BYTES * moved.size();
    }

    boolean isFollowed() {
        return isFollowed;
    }

    /// Marks the reset as no longer pending. The guard remains for a while, to check a consumer that is losing the
    /// queue in a rebalance.
    void confirm(long nowNanos) {
        isConfirmed = true;
        expiryNanos = nowNanos + LINGER_NANOS;
    }

    boolean isConfirmed() {
        return isConfirmed;
    }

    boolean isExpired(long nowNanos) {
        return nowNanos - expiryNanos >= 0;
    }

    boolean isFetched() {
        return readers.stream().anyMatch(Reader::hasPulled);
    }

    /// Returns true if the broker must push the reset to the consumer, because the consumer keeps committing its
    /// old offset. If `countsSilence` is set, also returns true if no consumer has learned of the reset yet.
    boolean needsPush(boolean countsSilence) {
        return (countsSilence && !isAnnounced) || isDisregarded;
    }
}
