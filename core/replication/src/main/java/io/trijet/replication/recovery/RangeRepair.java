// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.recovery;

import io.trijet.environment.DiskPurpose;
import io.trijet.environment.Job;
import io.trijet.environment.NodeId;
import io.trijet.replication.Membership;
import io.trijet.replication.ReplicationMetric;
import io.trijet.replication.member.MemberParts;
import io.trijet.replication.member.PeerHandshakes;
import io.trijet.replication.member.ReplicaContext;
import io.trijet.replication.wire.MemberMessage.FetchRange;
import io.trijet.replication.wire.MemberMessage.Range;
import io.trijet.storage.CorruptRange;
import io.trijet.storage.LogPoint;
import io.trijet.storage.Spool;
import io.trijet.storage.record.CorruptRecordException;
import io.trijet.storage.record.RecordReader;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Repairs corrupt ranges of the log: fetches their records from another member that has them, and serves such records
/// to other members.
///
/// Owned by the shard's lane. One range at a time, with each piece requested separately, so the serving member keeps no
/// state. Term and link are irrelevant; only the points at both ends matter: two logs that have both points have the
/// same records between them. The receiver verifies every record, and spools them until all have arrived. A
/// range that no member has because retention deleted it on the leader is discarded here too; in mode `raft`, while
/// there is no leader, so is a range that retention deleted on any other member.
public final class RangeRepair {
    private static final Logger logger = LoggerFactory.getLogger(RangeRepair.class);
    private static final int ATTEMPTS_PER_MEMBER = 3;
    /// The backoff, in heartbeats, before a failed repair of a corrupt range is retried.
    private static final int BACKOFF_HEARTBEATS = 20;
    private static final MemorySegment NOTHING = MemorySegment.ofArray(new byte[0]);

    private final Membership membership;
    private final MemberParts parts;
    private final PeerHandshakes handshakes;
    private final ReplicaContext context;
    private final Job serving;
    private final Spool spool;
    private @Nullable Fetching fetching;
    private @Nullable WaitingRequest waiting;
    private int turn;
    private long backoffUntilNanos = Long.MIN_VALUE;
    /// The start of the range whose repair failed last, or -1.
    private long failedPosition = -1;

    private final Set<CorruptRange> reported = new HashSet<>();
    private final Set<CorruptRange> missing = new HashSet<>();

    /// The latest request of another member that has had to wait for a load.
    private record WaitingRequest(NodeId from, FetchRange request) {}

    /// Fetch of one corrupt range from one member.
    private static final class Fetching {
        final CorruptRange corruptRange;
        final NodeId from;
        final long link;
        int receivedBytes;
        int attempts;
        long requestedNanos;
        /// Doubles with each retransmission, so that repeated chunks do not congest a slow link.
        long timeoutNanos;

        Fetching(CorruptRange corruptRange, NodeId from, long link, long timeoutNanos) {
            this.corruptRange = corruptRange;
            this.from = from;
            this.link = link;
            this.timeoutNanos = timeoutNanos;
        }
    }

    public RangeRepair(Membership membership, MemberParts parts, PeerHandshakes handshakes, ReplicaContext context) {
        this.membership = membership;
        this.parts = parts;
        this.handshakes = handshakes;
        this.context = context;
        serving = parts.local().job(parts.scope(), "serving a range of the log", this::serveWaiting);
        spool = parts.store().newSpool(parts.tuning());
    }

    /// Returns the newest corrupt range that no other member could provide although all were reachable, if any.
    public Optional<CorruptRange> missing() {
        return parts.local().log().corruptRanges().reversed().stream()
                .filter(missing::contains)
                .findFirst();
    }

    private boolean areAllReachable() {
        return membership.others().stream().allMatch(context::isReachable);
    }

    /// Starts or retries a repair, unless the disk is full. Called with every heartbeat.
    public void tick(long nowNanos) throws IOException {
        var corruptRanges = parts.local().log().corruptRanges();
        if (fetching != null && !corruptRanges.contains(fetching.corruptRange)) endFetch();
        var busy = fetching;
        if (corruptRanges.isEmpty()) failedPosition = -1;
        if (corruptRanges.isEmpty() || !parts.local().log().hasRoom(DiskPurpose.METADATA, 0)) return;
        if (busy != null) retryIfDue(busy, nowNanos);
        else if (nowNanos >= backoffUntilNanos) nextRange(corruptRanges, nowNanos);
    }

    /// Starts a repair with the first member. The ranges after the one that failed last come first, so that a range
    /// that cannot be repaired does not block them.
    private void nextRange(List<CorruptRange> corruptRanges, long nowNanos) {
        var known = new HashSet<>(corruptRanges);
        reported.retainAll(known);
        missing.retainAll(known);
        turn = 0;
        var triedLast =
                Comparator.comparing((CorruptRange range) -> range.before().position() <= failedPosition);
        begin(corruptRanges.stream().sorted(triedLast).toList(), nowNanos);
    }

    private void begin(List<CorruptRange> corruptRanges, long nowNanos) {
        for (var corruptRange : corruptRanges) {
            if (corruptRange.bytes() > CorruptRange.MAX_BYTES) {
                report(
                        corruptRange,
                        "it is larger than " + CorruptRange.MAX_BYTES
                                + " bytes: restart this node, which then refetches the log from that position");
                continue;
            }
            var from = nextReachable();
            if (from == null) return;
            var next = new Fetching(
                    corruptRange,
                    from,
                    context.nextLink(),
                    parts.config().pace().retransmit().toNanos());
            fetching = next;
            sendRequest(next, nowNanos);
            return;
        }
    }

    private @Nullable NodeId nextReachable() {
        var others = membership.others();
        while (turn < others.size()) {
            var member = others.get(turn);
            if (context.isReachable(member)) return member;
            turn++;
        }
        return null;
    }

    private void sendRequest(Fetching wanted, long nowNanos) {
        wanted.attempts++;
        wanted.requestedNanos = nowNanos;
        long term = parts.store().remembered().term();
        var corruptRange = wanted.corruptRange;
        context.send(
                wanted.from,
                new FetchRange(term, wanted.link, corruptRange.before(), corruptRange.after(), wanted.receivedBytes));
    }

    private void retryIfDue(Fetching wanted, long nowNanos) throws IOException {
        long waited = nowNanos - wanted.requestedNanos;
        boolean isWritten = wanted.receivedBytes == wanted.corruptRange.bytes();
        if (waited < (isWritten ? backoffNanos() : wanted.timeoutNanos)) return;
        if (wanted.timeoutNanos < backoffNanos()) wanted.timeoutNanos *= 2;
        if (isWritten || wanted.attempts >= ATTEMPTS_PER_MEMBER) nextMember(wanted.corruptRange, nowNanos);
        else sendRequest(wanted, nowNanos);
    }

    /// Abandons the current fetch, and frees its memory or disk space.
    public void endFetch() throws IOException {
        fetching = null;
        spool.close();
    }

    /// Tries the next reachable member immediately. If none is left, backs off.
    private void nextMember(CorruptRange corruptRange, long nowNanos) throws IOException {
        endFetch();
        turn++;
        if (nextReachable() != null) {
            begin(List.of(corruptRange), nowNanos);
            return;
        }
        backOff(corruptRange, nowNanos);
        var kept = handshakes
                .leadersStart()
                .or(handshakes::furthestStart)
                .filter(start -> start.position() > corruptRange.before().position());
        if (kept.isPresent()) {
            giveUp(corruptRange, kept.get());
            return;
        }
        boolean isMissing = areAllReachable();
        if (isMissing) missing.add(corruptRange);
        else missing.clear();
        report(
                corruptRange,
                "no reachable member has it" + (isMissing ? "." : ": start the other members.")
                        + " Delete nothing on this node: it may hold the only replica");
        // Refresh the start positions of the other logs for the next attempt.
        membership.others().forEach(context::sendHello);
    }

    /// Abandons the repair of a range that retention has deleted on other members, and deletes the local log below
    /// their log start, `kept`. Normal retention cannot do so here, because the record that orders the deletion
    /// lies beyond the corruption. Any corruption that remains is detected again and repaired.
    private void giveUp(CorruptRange corruptRange, LogPoint kept) throws IOException {
        if (!parts.local().state().deleteBelow(kept)) return;
        logger.warn(
                "broker={} damaged={} until={} repair abandoned: nothing is retained below {}",
                parts.shard(),
                corruptRange.before(),
                corruptRange.after(),
                kept);
        parts.meter().add(ReplicationMetric.RANGES_GIVEN_UP, 1);
    }

    private void backOff(CorruptRange failed, long nowNanos) {
        failedPosition = failed.before().position();
        backoffUntilNanos = nowNanos + backoffNanos();
    }

    private long backoffNanos() {
        return BACKOFF_HEARTBEATS * parts.config().pace().heartbeat().toNanos();
    }

    private void report(CorruptRange corruptRange, String why) {
        if (!reported.add(corruptRange)) return;
        logger.error(
                "broker={} damaged={} until={} not repaired: {}",
                parts.shard(),
                corruptRange.before(),
                corruptRange.after(),
                why);
    }

    /// Handles a fetch response, which carries a chunk of the range or is empty if the member lacks it.
    public void received(NodeId from, Range range) throws IOException {
        var wanted = fetching;
        boolean isWanted = wanted != null
                && wanted.link == range.link()
                && wanted.from.equals(from)
                && wanted.receivedBytes == range.offset();
        if (wanted == null || !isWanted) {
            parts.meter().add(ReplicationMetric.STALE_LINK, 1);
            return;
        }
        long now = parts.clock().nanos();
        long size = range.records().byteSize();
        boolean isPossible = size > 0 && size <= wanted.corruptRange.bytes() - wanted.receivedBytes;
        if (!isPossible) {
            nextMember(wanted.corruptRange, now);
            return;
        }
        if (!canSpool(wanted.corruptRange)) {
            endFetch();
            backOff(wanted.corruptRange, now);
            report(wanted.corruptRange, "not enough disk space to fetch it: free some space");
            return;
        }
        spool.append(range.records());
        wanted.receivedBytes += (int) size;
        wanted.attempts = 0;
        if (wanted.receivedBytes < wanted.corruptRange.bytes()) sendRequest(wanted, now);
        else repair(wanted, now);
    }

    private boolean canSpool(CorruptRange corruptRange) throws IOException {
        long bytes = Spool.diskBytes(corruptRange.bytes(), parts.tuning());
        return bytes == 0
                || parts.local().log().hasRoom(DiskPurpose.COPY, bytes - Spool.diskBytes(spool.size(), parts.tuning()));
    }

    /// Moves the spooled records to the log. Returns false if they do not match it.
    private boolean write(CorruptRange corruptRange) throws IOException {
        try (spool;
                var arena = Arena.ofConfined()) {
            return parts.local().log().repair(corruptRange, spool.bytes(arena));
        }
    }

    private void repair(Fetching whole, long nowNanos) throws IOException {
        assert whole.receivedBytes == whole.corruptRange.bytes()
                : "repairs " + whole.corruptRange + " with only " + whole.receivedBytes + " bytes";
        whole.requestedNanos = nowNanos;
        if (write(whole.corruptRange)) {
            parts.meter().add(ReplicationMetric.RANGES_FETCHED, 1);
            logger.info(
                    "broker={} fetched={} until={} from={}",
                    parts.shard(),
                    whole.corruptRange.before(),
                    whole.corruptRange.after(),
                    whole.from);
            return;
        }
        parts.meter().add(ReplicationMetric.RANGES_REFUSED, 1);
        logger.error(
                "broker={} from={} the received records do not match this log at {}",
                parts.shard(),
                whole.from,
                whole.corruptRange.before());
        nextMember(whole.corruptRange, nowNanos);
    }

    /// Serves another member's request for a range that is corrupt in its log.
    public void serve(NodeId from, FetchRange request) {
        long term = parts.store().remembered().term();
        var cached = serving.readOrLoad(() -> piece(request));
        if (cached.isEmpty()) {
            waiting = new WaitingRequest(from, request);
            return;
        }
        try (var view = cached.get()) {
            context.send(from, new Range(term, request.link(), request.offset(), view.bytes()));
        }
    }

    private void serveWaiting() {
        if (waiting != null && !parts.local().isSuperseded()) serve(waiting.from(), waiting.request());
    }

    private Piece piece(FetchRange request) {
        var log = parts.local().log();
        long bytes = request.until().position() - request.from().position();
        boolean isPossible = request.from().position() >= log.startPosition()
                && request.until().position() <= log.persistedEnd()
                && bytes <= CorruptRange.MAX_BYTES
                && request.offset() < bytes;
        // Verify only the first chunk, which keeps this task short. The requester verifies all records.
        if (!isPossible || (request.offset() == 0 && !holds(request))) return new Piece(NOTHING, () -> {});
        long position = request.from().position() + request.offset();
        long max = Math.min(parts.config().shipping().chunkBytes(), bytes - request.offset());
        var view = log.peek(position, (int) max);
        parts.meter().add(ReplicationMetric.RANGE_BYTES_GIVEN, view.bytes().byteSize());
        return new Piece(view.bytes(), view::close);
    }

    /// Log bytes that stay valid until they have been sent.
    private record Piece(MemorySegment bytes, Runnable whenSent) implements AutoCloseable {
        @Override
        public void close() {
            whenSent.run();
        }
    }

    /// Returns true if the local log contains the requested records intact, as far as the first chunk reaches.
    private boolean holds(FetchRange request) {
        var log = parts.local().log();
        long next = request.from().position();
        int chain = request.from().chain();
        try {
            while (next < request.until().position()) {
                if (next - request.from().position()
                        >= parts.config().shipping().chunkBytes()) return true;
                long room = request.until().position() - next;
                try (var view = log.view(
                        next, (int) Math.min(room, parts.config().shipping().chunkBytes()))) {
                    var records = RecordReader.verifying(view.bytes(), next);
                    while (next < request.until().position() && records.next()) {
                        if (records.previous() != chain) return false;
                        chain = records.crc();
                        next = records.end();
                    }
                }
            }
        } catch (CorruptRecordException e) {
            // The range is corrupt here too, or the logs differ.
            return false;
        }
        return next == request.until().position() && chain == request.until().chain();
    }
}
