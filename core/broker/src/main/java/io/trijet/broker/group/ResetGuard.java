// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.group;

import io.trijet.environment.Address;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Decides which pulls and commits of one queue follow from its reset, and which carry an offset from before it.
///
/// No request says so, so the guard tracks what each connection was given since the reset. Forgetting that makes a
/// consumer repeat messages from the group's offset on, and never undoes the reset. Owned by the shard's lane.
public final class ResetGuard {
    static final int MAX_READERS = 6;
    static final int READER_BYTES = 160;
    /// With its readers, its key and its entry in a map, without the names.
    static final int BYTES = 416 + READER_BYTES * MAX_READERS;
    /// A lite pull consumer that polls has replaced its old offset after two commit intervals of 5 s.
    private static final long SETTLE_NANOS = Duration.ofSeconds(30).toNanos();
    /// Go clients and older Java clients commit their old offset for 10 s after they were moved.
    private static final long MOVE_NANOS = Duration.ofSeconds(15).toNanos();
    /// A queue's previous owner has given it up after this time: clients rebalance every 20 s.
    private static final long LINGER_NANOS = Duration.ofMinutes(1).toNanos();

    private static final long IDLE_NANOS = Duration.ofMinutes(5).toNanos();
    private static final long NONE = -1;

    /// What one connection has done since the reset.
    public final class Reader {
        private final Address client;
        /// The range of offsets that it has read, with both ends; empty before its first admitted pull.
        private long from = Long.MAX_VALUE;

        private long to = NONE;
        private long firstPullNanos;
        private boolean isSettled;
        /// It has shown that it no longer stores an old offset.
        private boolean isCurrent;

        private long ignoredOffset = NONE;
        /// Its last ignored commit would undo a rewind, so its silence afterwards is no sign of progress.
        private boolean hasStalled;

        private Reader(Address client) {
            this.client = client;
        }

        /// Its pull is answered with this offset to continue at.
        public void gave(long nextOffset) {
            to = Math.max(to, nextOffset);
            givenTo = Math.max(givenTo, nextOffset);
        }

        private boolean hasPulled() {
            return to != NONE;
        }

        private boolean hasRead(long offset) {
            return from <= offset && offset <= to;
        }

        /// It repeats an ignored commit although it has fetched beyond it, so its application does not poll.
        private boolean isStalledAt(long offset) {
            return isSettled && offset == ignoredOffset && offset < to;
        }

        /// After a rewind the old offset is soon among those that were read again. It only grows, and not from below.
        private boolean provesProgress(long offset) {
            boolean hasJumped = ignoredOffset != NONE && (ignoredOffset < from || offset < ignoredOffset);
            return hasRead(offset) && (isCurrent || hasJumped);
        }
    }

    private final long target;
    /// The least recently active first.
    private final List<Reader> readers = new ArrayList<>(1);

    /// The connections of a broadcasting group that were moved.
    private final Set<Address> moved = new HashSet<>();

    /// The range of offsets that all readers together have read, also those that were forgotten.
    private long givenFrom = NONE;

    private long givenTo = NONE;
    /// A pull has asked for the new offset, or a broadcasting consumer was moved there.
    private boolean isFollowed;

    private boolean isAnnounced;
    private long announcedNanos;
    /// An old offset was committed well after the last announcement.
    private boolean isDisregarded;

    /// The time of the first admitted pull, or of a later commit of an offset that no reader was given.
    private long unopposedSinceNanos;

    private boolean isConfirmed;
    private long expiryNanos;

    ResetGuard(long target, long nowNanos) {
        this.target = target;
        expiryNanos = nowNanos + IDLE_NANOS;
    }

    /// The reader of the connection from which a request has just come.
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

    /// A client asks for the group's offset when it takes a queue, and stores no other.
    void queried(Reader reader) {
        reader.isCurrent = true;
    }

    /// False if the reader must be moved to `start`, where the group is now. The first pull is moved even if it asks
    /// for that offset, so that its client drops what it has cached. A reader that has followed the reset may seek.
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

    /// Whether the offset results from consuming since the reset. Once a reader has settled, its commits may come on
    /// any connection.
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

    /// Whether the group advances although no commit proves it: it stores its offsets elsewhere, or its connections
    /// are too short to settle.
    boolean advancesUnopposed(Reader reader, long nowNanos) {
        return givenTo > givenFrom
                && readers.stream().noneMatch(each -> each.hasStalled)
                && (reader.ignoredOffset == NONE || wasGiven(reader.ignoredOffset))
                && nowNanos - unopposedSinceNanos >= LINGER_NANOS;
    }

    boolean hasMoved(Address client) {
        return moved.contains(client);
    }

    /// A broadcasting consumer is moved. The guard expires a minute after the first one.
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

    /// The reset is no longer pending. The guard lingers for a consumer that is losing the queue in a rebalance.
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

    /// Whether responses to pulls have failed to move the consumer. With `countsSilence`, no old commit is needed as
    /// evidence.
    boolean needsPush(boolean countsSilence) {
        return (countsSilence && !isAnnounced) || isDisregarded;
    }
}
