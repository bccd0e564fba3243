// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.recovery;

import io.trijet.environment.Job;
import io.trijet.environment.NodeId;
import io.trijet.environment.ReadPriority;
import io.trijet.environment.Scope;
import io.trijet.replication.Leadership;
import io.trijet.replication.Membership;
import io.trijet.replication.ReplicationMetric;
import io.trijet.replication.ReplicationMode;
import io.trijet.replication.member.MemberParts;
import io.trijet.replication.member.PeerHandshakes;
import io.trijet.replication.member.ReplicaContext;
import io.trijet.replication.wire.MemberCodec;
import io.trijet.replication.wire.MemberMessage.FetchKept;
import io.trijet.replication.wire.MemberMessage.Kept;
import io.trijet.replication.wire.MemberMessage.State;
import io.trijet.storage.kept.KeptExchange;
import io.trijet.storage.kept.KeptExchange.Damaged;
import io.trijet.storage.kept.KeptFetchResponse;
import io.trijet.storage.kept.KeptPoint;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Fetches kept messages, which are stored outside the log, from other members (`KeptDonor`): all of them for a new
/// replica, and those of a damaged file or of a record that the log has lost.
///
/// Owned by the shard's lane. Each piece is requested separately, so the serving member keeps no state. A new replica
/// retries until it has everything; until then it does not count, just as while it catches up on the log. A repair asks
/// one member after another, and retains what each has sent until the damaged file has been rewritten.
public final class KeptFetch {
    private static final Logger logger = LoggerFactory.getLogger(KeptFetch.class);
    /// The request timeout, in heartbeats, after which the next member is tried.
    private static final int TIMEOUT_HEARTBEATS = 100;
    /// The delay, in heartbeats, before the next member is tried if one does not have all files yet.
    private static final int PAUSE_HEARTBEATS = 10;
    /// The minimum backoff, in heartbeats, before a corrupt file that no member could provide is requested again.
    private static final int BACKOFF_HEARTBEATS = 20;
    /// The timeout, in heartbeats, for rewriting a corrupt file from fetched copies. If the rewrite stays blocked,
    /// for example by a full disk, the repair moves on so that the copies are eventually deleted.
    private static final int REWRITE_HEARTBEATS = 6000;

    private static final NodeId NOBODY = new NodeId("none");

    private final Membership membership;
    private final MemberParts parts;
    private final ReplicaContext context;
    private final KeptExchange kept;
    private final Supplier<Leadership> leadership;
    private final RepairBackoff backoff;
    /// The fetch in progress; null if there is none.
    private @Nullable Fetch current;

    /// The scope of the fetch in progress; closed if there is none.
    private Scope fetchScope;

    /// A child of `fetchScope` that lasts until the next request.
    private Scope requestScope;
    /// Request ids start at a random number, because a response to an earlier process can still arrive. It would
    /// skip the files that only that process's disk had.
    private long lastRequestId;

    /// Why files are fetched.
    private enum Goal {
        /// All files are fetched, because this replica is new or has skipped part of the log.
        ALL,
        /// A record became unreadable in the commit log before it was copied to the long-retention files.
        /// Another member's files are fetched instead, up to the one that contains the record.
        RECORD,
        /// A local file is corrupt. Another member's files for the same log range are fetched to repair it.
        FILE
    }

    /// The state of a fetch of the kept messages (those retained beyond the commit log) in `range`.
    private static final class Fetch {
        final Goal goal;
        final Damaged range;
        /// The number of members already tried, which selects the member to query.
        int turn;
        NodeId source = NOBODY;
        long link;
        /// The position after which the last request asked for files.
        long requestedFrom;

        long requestedNanos;
        long timeoutNanos;
        /// Whether received data is being written to disk.
        boolean isBusy;
        /// The number of files that arrived corrupt.
        int rejected;
        boolean isFullReported;
        /// The end position of the files that a repair has received from the current member.
        long takenTo;
        /// Whether requests carry the checksum of the commit log's first record, instead of the last record in
        /// the long-retention files. The other member compares this checksum to verify that both have the same
        /// log. Set as a fallback after an empty response.
        boolean isProvenByLog;
        /// Whether the corrupt file is being rewritten from the data that another member has sent.
        boolean isRewriting;
        boolean hasTransferred;
        /// The log position from which the local files must be refetched, because they may have diverged from
        /// the other members' files. Used only when fetching all files.
        long provenTo = Long.MAX_VALUE;

        Fetch(Goal goal, Damaged range) {
            this.goal = goal;
            this.range = range;
            takenTo = range.from();
        }

        boolean isRepair() {
            return goal != Goal.ALL;
        }

        boolean hasNewCopies() {
            return takenTo > range.from() && !isRewriting;
        }
    }

    public KeptFetch(
            Membership membership,
            MemberParts parts,
            PeerHandshakes handshakes,
            ReplicaContext context,
            KeptExchange kept,
            Supplier<Leadership> leadership) {
        this.membership = membership;
        this.parts = parts;
        this.context = context;
        this.kept = kept;
        this.leadership = leadership;
        fetchScope = Scope.closedOn(parts.scope());
        requestScope = fetchScope;
        lastRequestId = handshakes.firstNonce();
        backoff = new RepairBackoff(heartbeats(BACKOFF_HEARTBEATS));
    }

    /// Starts, retries or ends a fetch. Called with every heartbeat.
    public void tick(long nowNanos) throws IOException {
        if (kept.isStoring()) return;
        var next = next(nowNanos);
        var fetch = current;
        if (fetch != null && next != null && fetch.goal == next.goal && fetch.range.equals(next.range)) {
            if (!fetch.isBusy && hasFailed(fetch, nowNanos)) finishMember(fetch, nowNanos);
            return;
        }
        end();
        if (next == null) return;
        current = next;
        fetchScope = Scope.on(parts.scope());
        sendRequest(next, nowNanos);
    }

    private boolean hasFailed(Fetch fetch, long nowNanos) {
        if (nowNanos - fetch.requestedNanos > fetch.timeoutNanos) return true;
        return fetch.isRewriting ? kept.needsCopies(fetch.range) : !context.isReachable(fetch.source);
    }

    /// Returns the most urgent fetch, or null if none is needed. An unreadable commit log record takes priority
    /// over corrupt files, because retention cannot delete old log segments until that record is recovered.
    private @Nullable Fetch next(long nowNanos) {
        if (kept.isIncomplete()) return all();
        if (!parts.local().state().isAvailable()) return null;
        var record = kept.damaged();
        var files = kept.damagedFiles();
        backoff.retain(Stream.concat(record.stream(), files.stream()).toList());
        if (record.isPresent() && backoff.isDue(record.get(), nowNanos)) return new Fetch(Goal.RECORD, record.get());
        var fetch = current;
        if (fetch != null && fetch.goal == Goal.FILE && files.stream().anyMatch(fetch.range::overlaps)) return fetch;
        return files.stream()
                .filter(range -> backoff.isDue(range, nowNanos) && kept.needsCopies(range))
                .findFirst()
                .map(range -> new Fetch(Goal.FILE, range))
                .orElse(null);
    }

    /// Creates a fetch of all missing files of long-retention messages. If a failover may have lost data, the last
    /// local file is fetched again too. Checksums verify that file only up to its last record, and the logs may
    /// have diverged after that record.
    private Fetch all() {
        var all = new Fetch(Goal.ALL, new Damaged(0, parts.local().log().startPosition()));
        if (mayHaveDiverged()) all.provenTo = kept.lastFileStart().orElse(Long.MAX_VALUE);
        return all;
    }

    private boolean mayHaveDiverged() {
        return parts.channel().identity().mode() == ReplicationMode.ASYNC
                || parts.store().remembered().lossy() > 0;
    }

    private void end() {
        if (current == null) return;
        current = null;
        fetchScope.close();
        kept.abortTransfer();
        kept.deleteCopies();
    }

    /// Ends the waits of the last request, and makes its response stale.
    private void supersedeRequest(Fetch fetch) {
        fetch.link = ++lastRequestId;
        requestScope.close();
        requestScope = Scope.on(fetchScope);
    }

    private long heartbeats(int count) {
        return count * parts.config().pace().heartbeat().toNanos();
    }

    /// Stops fetching from the current member. If it has sent new data for a corrupt file, starts rewriting that
    /// file; otherwise tries the next member.
    private void finishMember(Fetch fetch, long nowNanos) throws IOException {
        kept.abortTransfer();
        if (fetch.hasNewCopies()) {
            fetch.isRewriting = true;
            supersedeRequest(fetch);
            fetch.requestedNanos = nowNanos;
            fetch.timeoutNanos = heartbeats(REWRITE_HEARTBEATS);
            kept.copiesReceived(fetch.range);
            return;
        }
        fetch.turn++;
        fetch.takenTo = fetch.range.from();
        fetch.isRewriting = false;
        fetch.isProvenByLog = false;
        sendRequest(fetch, nowNanos);
    }

    private void backOff(Fetch fetch, long nowNanos) {
        end();
        if (backoff.failed(fetch.range, fetch.hasTransferred, nowNanos))
            logger.error(
                    "broker={} damaged={} until={} cannot repair kept messages: no reachable"
                            + " member has them. Start the other members, and delete nothing on this node",
                    parts.shard(),
                    fetch.range.from(),
                    fetch.range.to());
    }

    private void sendRequest(Fetch fetch, long nowNanos) throws IOException {
        fetch.requestedNanos = nowNanos;
        fetch.timeoutNanos = heartbeats(TIMEOUT_HEARTBEATS);
        supersedeRequest(fetch);
        if (!fetch.isRepair() && isLedByOlderVersion()) {
            // The leader's version has no per-topic retention, so there is nothing to fetch.
            kept.markComplete();
            return;
        }
        var others = membership.others();
        int end = fetch.isRepair() ? others.size() : fetch.turn + others.size();
        for (int turn = fetch.turn; turn < end; turn++) {
            fetch.source = others.get(turn % others.size());
            if (parts.channel().versionOf(fetch.source) < MemberCodec.WITH_KEPT || !context.isReachable(fetch.source))
                continue;
            if (!mayShareHistory(fetch.source)) {
                // Its last handshake may be outdated. A repair asks each member once, so it checks the response.
                context.sendHello(fetch.source);
                if (!fetch.isRepair()) continue;
            }
            fetch.turn = turn;
            send(fetch);
            return;
        }
        if (fetch.isRepair()) backOff(fetch, nowNanos);
        // No member has completed a handshake yet, so retry at the next heartbeat.
        else fetch.timeoutNanos = 0;
    }

    /// Returns false if the member's files may hold messages that a failover has discarded. The checksum in a request
    /// does not reveal that, because its record can be older than the failover, or come from that member.
    private boolean mayShareHistory(NodeId member) throws IOException {
        if (!mayHaveDiverged()) return true;
        var state = context.stateOf(member).orElse(null);
        if (state == null) return false;
        var log = parts.local().log();
        // The member's files reach the start of its log, which can be far above the local one.
        long position = Math.clamp(state.start().position(), log.startPosition(), log.end());
        long term = log.pointAt(log.startPosition()).term();
        for (var next : log.terms()) if (next.position() < position) term = next.term();
        return mayLeadTo(state, term, position);
    }

    /// Returns true if a member's log has reached `term`, and shows no other term right before `position`.
    private static boolean mayLeadTo(State member, long term, long position) {
        if (member.last().term() < term) return false;
        if (position < member.start().position()) return member.start().term() >= term;
        return member.termBefore(position).orElse(term) == term;
    }

    private void send(Fetch fetch) {
        Job.reading(requestScope, "requesting kept messages", ReadPriority.BACKGROUND, () -> point(fetch), point -> {
                    fetch.requestedFrom = point.end();
                    var request = kept.nextRequest(requestedPoint(fetch, point), fetch.range.to());
                    context.send(
                            fetch.source,
                            new FetchKept(parts.store().remembered().term(), fetch.link, request));
                })
                .run();
    }

    private boolean isLedByOlderVersion() {
        if (!(leadership.get() instanceof Leadership.Following(long _, var leader))) return false;
        int version = leader.map(parts.channel()::versionOf).orElse(0);
        return version > 0 && version < MemberCodec.WITH_KEPT;
    }

    /// Returns the point from which to request files. A new replica needs files only up to the start of its own
    /// commit log. Once it has those, it requests no more data, only a confirmation that nothing is missing.
    /// Otherwise it might never finish, because under load new files can appear faster than they are fetched.
    private static KeptPoint requestedPoint(Fetch fetch, KeptPoint point) {
        boolean needsFiles = fetch.isRepair() || point.end() < fetch.range.to();
        return needsFiles ? point : new KeptPoint(Long.MAX_VALUE, point.record(), point.crc());
    }

    /// Returns the point at which the fetch continues; a repair starts at the corrupt range. The point includes a
    /// record's checksum, which proves that both members have the same log.
    private KeptPoint point(Fetch fetch) {
        var here = kept.point();
        if (!fetch.isRepair()) return new KeptPoint(Math.min(here.end(), fetch.provenTo), here.record(), here.crc());
        boolean isByLog = fetch.isProvenByLog || (fetch.goal == Goal.FILE && here.record() < 0);
        var byLog = isByLog ? kept.pointOfLog(fetch.takenTo) : Optional.<KeptPoint>empty();
        return byLog.orElse(new KeptPoint(fetch.takenTo, here.record(), here.crc()));
    }

    /// Handles a fetch response, which carries a chunk of a file or reports that there is none.
    public void received(Kept answer) throws IOException {
        var fetch = current;
        if (fetch == null || fetch.isBusy || fetch.link != answer.link()) {
            parts.meter().add(ReplicationMetric.STALE_LINK, 1);
            return;
        }
        long nowNanos = parts.clock().nanos();
        switch (answer.answer()) {
            case KeptFetchResponse.Piece piece -> {
                if (mayShareHistory(fetch.source)) take(fetch, piece);
                else finishMember(fetch, nowNanos);
            }
            case KeptFetchResponse.Whole _, KeptFetchResponse.Unknown _
            when fetch.isRepair() -> onEmptyResponse(fetch, nowNanos);
            case KeptFetchResponse.Whole(long end) -> onEndOfFiles(fetch, end, nowNanos);
            case KeptFetchResponse.Unknown() -> {
                logger.warn("broker={} kept messages belong to another log and will be fetched again", parts.shard());
                kept.clear();
                sendRequest(fetch, nowNanos);
            }
        }
    }

    /// Handles an empty response to a repair request. Each request carries one record's checksum, which the other
    /// member cannot verify if its own copy of that record is corrupt. So this retries once with a different
    /// record, and then moves on.
    private void onEmptyResponse(Fetch fetch, long nowNanos) throws IOException {
        if (fetch.isProvenByLog) {
            finishMember(fetch, nowNanos);
        } else {
            fetch.isProvenByLog = true;
            sendRequest(fetch, nowNanos);
        }
    }

    /// Called when the other member has no more files to send. Completes the fetch if its files reach the start of
    /// the local commit log, and otherwise retries later.
    ///
    /// A gap can remain if that member still has those messages only in its commit log, if it is a new replica
    /// itself, or if the local log start has advanced since the request.
    private void onEndOfFiles(Fetch fetch, long end, long nowNanos) throws IOException {
        if (end >= parts.local().log().startPosition()) {
            logger.info("broker={} kept messages fetched up to={}", parts.shard(), end);
            kept.markComplete();
        } else {
            fetch.requestedNanos = nowNanos;
            fetch.timeoutNanos = heartbeats(PAUSE_HEARTBEATS);
        }
    }

    private void take(Fetch fetch, KeptFetchResponse.Piece piece) throws IOException {
        fetch.isBusy = true;
        var scope = fetchScope;
        Consumer<KeptExchange.ReceiveResult> outcome = taken -> {
            fetch.isBusy = false;
            if (!scope.isOpen()) return;
            try {
                taken(fetch, taken, piece.bytes().byteSize());
            } catch (IOException e) {
                context.fail(e);
            }
        };
        boolean isLastChance =
                !fetch.isRepair() && fetch.rejected >= membership.others().size();
        if (fetch.goal == Goal.FILE) kept.receiveCopy(piece, fetch.range, outcome);
        else kept.receive(piece, fetch.requestedFrom, isLastChance, outcome);
    }

    private void taken(Fetch fetch, KeptExchange.ReceiveResult taken, long bytes) throws IOException {
        long nowNanos = parts.clock().nanos();
        switch (taken) {
            case PIECE -> scheduleRequest(fetch, bytes, nowNanos);
            case FILE -> {
                parts.meter().add(ReplicationMetric.KEPT_FILES_TAKEN, 1);
                fileTaken(fetch, nowNanos);
            }
            case DAMAGED -> {
                parts.meter().add(ReplicationMetric.KEPT_FILES_REFUSED, 1);
                logger.error("broker={} received a damaged file of kept messages from={}", parts.shard(), fetch.source);
                fetch.rejected++;
                if (fetch.rejected >= membership.others().size() && fetch.provenTo < kept.end()) {
                    // The file here may be the only intact copy, so the fetch continues after it.
                    fetch.provenTo = Long.MAX_VALUE;
                    fetch.rejected = 0;
                }
                fetch.hasTransferred = true;
                finishMember(fetch, nowNanos);
            }
            case NO_ROOM -> {
                fetch.requestedNanos = nowNanos;
                if (!fetch.isFullReported)
                    logger.error(
                            "broker={} not enough disk space to fetch the kept messages (retained"
                                    + " longer than the log) that this node lacks: free some space node={}",
                            parts.shard(),
                            membership.self());
                fetch.isFullReported = true;
            }
        }
    }

    private void fileTaken(Fetch fetch, long nowNanos) throws IOException {
        fetch.rejected = 0;
        fetch.hasTransferred = true;
        switch (fetch.goal) {
            case ALL -> {
                if (fetch.provenTo < Long.MAX_VALUE) fetch.provenTo = kept.receivedTo();
                sendRequest(fetch, nowNanos);
            }
            case RECORD -> end();
            case FILE -> {
                boolean hasAdvanced = kept.receivedTo() > fetch.takenTo;
                if (hasAdvanced) fetch.takenTo = kept.receivedTo();
                if (hasAdvanced && fetch.takenTo < fetch.range.to()) sendRequest(fetch, nowNanos);
                else finishMember(fetch, nowNanos);
            }
        }
    }

    /// Schedules the next request, throttled to the catch-up rate of replicas.
    private void scheduleRequest(Fetch fetch, long bytes, long nowNanos) {
        long perSecond = parts.config().shipping().copyBytesPerSecond();
        long nextNanos = perSecond == 0 ? nowNanos : nowNanos + bytes * 1_000_000 / perSecond * 1_000;
        fetch.requestedNanos = nextNanos;
        requestScope.at(nextNanos, () -> {
            if (fetch.isBusy) return;
            try {
                sendRequest(fetch, parts.clock().nanos());
            } catch (IOException e) {
                context.fail(e);
            }
        });
    }
}
