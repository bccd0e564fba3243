// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.recovery;

import io.trijet.environment.NodeId;
import io.trijet.replication.Leadership;
import io.trijet.replication.Membership;
import io.trijet.replication.ReplicationMetric;
import io.trijet.replication.member.MemberParts;
import io.trijet.replication.member.ReplicaContext;
import io.trijet.replication.wire.MemberCodec;
import io.trijet.replication.wire.MemberMessage.FetchKept;
import io.trijet.replication.wire.MemberMessage.Kept;
import io.trijet.storage.kept.KeptAnswer;
import io.trijet.storage.kept.KeptExchange;
import io.trijet.storage.kept.KeptPoint;
import java.io.IOException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Gets messages that are kept besides the log from other members, and gives them: all of them for a replica that
/// is made, and those of a damaged file.
///
/// Owned by the shard's lane. Piece by piece, each asked for: the member that gives remembers nothing. A new
/// replica asks until it has everything; before that it does not count, as while its log is on the way.
public final class KeptFetch {
    private static final Logger logger = LoggerFactory.getLogger(KeptFetch.class);
    /// How often the heartbeat passes until another member is asked, because one has not answered.
    private static final int PATIENCE_HEARTBEATS = 100;
    /// How often it passes before the next is asked, because one does not have everything yet.
    private static final int PAUSE_HEARTBEATS = 10;
    /// How often it passes before a damaged file is asked for again that nobody had.
    private static final int REST_HEARTBEATS = 600;

    private static final NodeId NOBODY = new NodeId("none");

    private final Membership membership;
    private final MemberParts parts;
    private final ReplicaContext context;
    private final KeptExchange kept;
    private final Supplier<Leadership> leadership;
    /// Null while nothing is wanted.
    private @Nullable Wanted wanted;

    private long restUntilNanos = Long.MIN_VALUE;

    /// Kept messages of records in `[from, until)` that are to be fetched. `isRepair`: they are here, and damaged.
    private static final class Wanted {
        final long from;
        final long until;
        final boolean isRepair;
        /// How many members were asked; the next one is asked next.
        int turn;
        NodeId asked = NOBODY;
        long link;
        long askedNanos;
        long patienceNanos;
        /// A file is being made durable.
        boolean isBusy;
        /// Files that came damaged.
        int refused;
        boolean isFullTold;

        Wanted(long from, long until, boolean isRepair) {
            this.from = from;
            this.until = until;
            this.isRepair = isRepair;
        }

        boolean isSame(Wanted other) {
            return until == other.until && isRepair == other.isRepair && (!isRepair || from == other.from);
        }
    }

    public KeptFetch(
            Membership membership,
            MemberParts parts,
            ReplicaContext context,
            KeptExchange kept,
            Supplier<Leadership> leadership) {
        this.membership = membership;
        this.parts = parts;
        this.context = context;
        this.kept = kept;
        this.leadership = leadership;
    }

    /// With every heartbeat.
    public void tick(long nowNanos) throws IOException {
        var next = next(nowNanos);
        var now = wanted;
        if (next == null) {
            if (now != null) kept.forget();
            wanted = null;
            return;
        }
        if (now == null || !now.isSame(next)) {
            kept.forget();
            wanted = next;
            ask(next, nowNanos);
        } else if (!now.isBusy && isInVain(now, nowNanos)) {
            turn(now, nowNanos);
        }
    }

    private boolean isInVain(Wanted now, long nowNanos) {
        return nowNanos - now.askedNanos > now.patienceNanos || !context.isReachable(now.asked);
    }

    private @Nullable Wanted next(long nowNanos) {
        if (kept.isIncomplete()) return new Wanted(0, parts.local().log().startPosition(), false);
        if (nowNanos < restUntilNanos || !parts.local().state().isHere()) return null;
        return kept.damaged()
                .map(range -> new Wanted(range.from(), range.to(), true))
                .orElse(null);
    }

    private long heartbeats(int count) {
        return count * parts.config().pace().heartbeat().toNanos();
    }

    private void turn(Wanted now, long nowNanos) throws IOException {
        kept.forget();
        now.turn++;
        boolean isInVain = now.isRepair && now.turn >= membership.others().size();
        if (isInVain) rest(nowNanos);
        else ask(now, nowNanos);
    }

    private void rest(long nowNanos) {
        wanted = null;
        restUntilNanos = nowNanos + heartbeats(REST_HEARTBEATS);
    }

    private void ask(Wanted now, long nowNanos) throws IOException {
        now.askedNanos = nowNanos;
        now.patienceNanos = heartbeats(PATIENCE_HEARTBEATS);
        now.link = context.nextLink();
        if (!now.isRepair && isLedByOlderVersion()) {
            // No topic is kept longer there yet.
            kept.complete();
            return;
        }
        var others = membership.others();
        for (int i = 0; i < others.size(); i++) {
            now.asked = others.get((now.turn + i) % others.size());
            if (parts.channel().versionOf(now.asked) < MemberCodec.WITH_KEPT || !context.isReachable(now.asked))
                continue;
            long term = parts.store().remembered().term();
            context.send(now.asked, new FetchKept(term, now.link, kept.ask(point(now), now.until)));
            return;
        }
        // Nobody has said hello yet.
        now.patienceNanos = 0;
    }

    private boolean isLedByOlderVersion() {
        if (!(leadership.get() instanceof Leadership.Following(long _, var leader))) return false;
        int version = leader.map(parts.channel()::versionOf).orElse(0);
        return version > 0 && version < MemberCodec.WITH_KEPT;
    }

    /// Repairs begin where the damage does. The last record proves in any case that both logs are the same.
    private KeptPoint point(Wanted now) {
        var here = kept.point();
        return now.isRepair ? new KeptPoint(now.from, here.record(), here.crc()) : here;
    }

    /// A piece came, or the word that there is none.
    public void received(Kept answer) throws IOException {
        var now = wanted;
        if (now == null || now.isBusy || now.link != answer.link()) {
            parts.meter().add(ReplicationMetric.STALE_LINK, 1);
            return;
        }
        long nowNanos = parts.clock().nanos();
        switch (answer.answer()) {
            case KeptAnswer.Piece piece -> take(now, piece);
            case KeptAnswer.Whole(long end) -> whole(now, end, nowNanos);
            case KeptAnswer.Unknown() -> {
                if (now.isRepair) {
                    turn(now, nowNanos);
                    return;
                }
                logger.warn("broker={} kept messages are of another log and fetched anew", parts.shard());
                kept.clear();
                ask(now, nowNanos);
            }
        }
    }

    /// One whose own log begins before does not have everything yet, or is a new replica itself. And the log here may
    /// have begun anew since it was asked, further on.
    private void whole(Wanted now, long end, long nowNanos) throws IOException {
        if (now.isRepair) {
            turn(now, nowNanos);
        } else if (end >= parts.local().log().startPosition()) {
            logger.info("broker={} kept messages are here up to={}", parts.shard(), end);
            kept.complete();
        } else {
            now.askedNanos = nowNanos;
            now.patienceNanos = heartbeats(PAUSE_HEARTBEATS);
        }
    }

    private void take(Wanted now, KeptAnswer.Piece piece) throws IOException {
        now.isBusy = true;
        boolean isLastChance =
                !now.isRepair && now.refused >= membership.others().size();
        kept.take(piece, point(now).end(), isLastChance, taken -> {
            now.isBusy = false;
            if (wanted != now || parts.local().isDead()) return;
            try {
                taken(now, taken, piece.bytes().byteSize());
            } catch (IOException e) {
                context.fail(e);
            }
        });
    }

    private void taken(Wanted now, KeptExchange.Taken taken, long bytes) throws IOException {
        long nowNanos = parts.clock().nanos();
        switch (taken) {
            case PIECE -> askSoon(now, bytes, nowNanos);
            case FILE -> {
                parts.meter().add(ReplicationMetric.KEPT_FILES_TAKEN, 1);
                if (now.isRepair) wanted = null;
                else ask(now, nowNanos);
            }
            case DAMAGED -> {
                parts.meter().add(ReplicationMetric.KEPT_FILES_REFUSED, 1);
                logger.error("broker={} a file of kept messages came damaged from={}", parts.shard(), now.asked);
                now.refused++;
                turn(now, nowNanos);
            }
            case NO_ROOM -> {
                now.askedNanos = nowNanos;
                if (!now.isFullTold)
                    logger.error(
                            "broker={} the disk has no room for messages that are kept longer than the log, and this"
                                    + " node lacks them: free some space node={}",
                            parts.shard(),
                            membership.self());
                now.isFullTold = true;
            }
        }
    }

    /// At the pace at which replicas get the log.
    private void askSoon(Wanted now, long bytes, long nowNanos) {
        long perSecond = parts.config().shipping().copyBytesPerSecond();
        long nextNanos = perSecond == 0 ? nowNanos : nowNanos + bytes * 1_000_000 / perSecond * 1_000;
        now.askedNanos = nextNanos;
        parts.lane().at(nextNanos, () -> {
            if (wanted != now || now.isBusy || parts.local().isDead()) return;
            try {
                ask(now, parts.clock().nanos());
            } catch (IOException e) {
                context.fail(e);
            }
        });
    }

    /// Another member lacks what is kept here, unless this one is on the way to it itself.
    public void asked(NodeId from, FetchKept ask) throws IOException {
        int most = parts.config().shipping().chunkBytes();
        boolean leads = leadership.get() instanceof Leadership.Leading;
        var answer = parts.local().state().isHere() ? kept.after(ask.ask(), most, leads) : new KeptAnswer.Whole(0);
        if (answer instanceof KeptAnswer.Piece piece)
            parts.meter().add(ReplicationMetric.KEPT_BYTES_GIVEN, piece.bytes().byteSize());
        context.send(from, new Kept(parts.store().remembered().term(), ask.link(), answer));
    }
}
