// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.recovery;

import io.trijet.environment.CachedReads;
import io.trijet.environment.ColdReadException;
import io.trijet.environment.Job;
import io.trijet.environment.NodeId;
import io.trijet.environment.ReadPriority;
import io.trijet.environment.Tunable;
import io.trijet.replication.Leadership;
import io.trijet.replication.ReplicationMetric;
import io.trijet.replication.member.MemberParts;
import io.trijet.replication.member.ReplicaContext;
import io.trijet.replication.wire.MemberMessage.FetchKept;
import io.trijet.replication.wire.MemberMessage.Kept;
import io.trijet.storage.kept.KeptExchange;
import io.trijet.storage.kept.KeptFetchResponse;
import java.io.IOException;
import java.util.function.Supplier;

/// Serves kept messages, which are stored outside the log, to the members that fetch them (`KeptFetch`).
///
/// Owned by the shard's lane. It keeps no state between requests, so a fetch can continue at any other member.
public final class KeptDonor {
    /// The read-ahead in a file that another member fetches.
    private static final Tunable READ_AHEAD_BYTES = new Tunable("KeptDonor.READ_AHEAD_BYTES", 4 << 20, 0);

    private final MemberParts parts;
    private final ReplicaContext context;
    private final KeptExchange kept;
    private final Supplier<Leadership> leadership;

    public KeptDonor(MemberParts parts, ReplicaContext context, KeptExchange kept, Supplier<Leadership> leadership) {
        this.parts = parts;
        this.context = context;
        this.kept = kept;
        this.leadership = leadership;
    }

    /// Serves another member's request for messages retained beyond the commit log. The response is empty while the
    /// local state is incomplete. `isSource` is true if the requester replicates from this member, so that the
    /// local log is the most recent.
    public void serve(NodeId from, FetchKept ask, boolean isSource) {
        var before = leadership.get();
        Job.in(parts.scope(), "serving kept messages", ReadPriority.BACKGROUND, () -> {
                    respond(from, ask, isSource && leadership.get().equals(before));
                    return Job.Next.DONE;
                })
                .readingAhead(() -> parts.tuning().get(READ_AHEAD_BYTES))
                .whenUnreadable(parts.local()::recoverOrFail)
                .run();
    }

    private void respond(NodeId from, FetchKept ask, boolean isSource) throws ColdReadException, IOException {
        long term = parts.store().remembered().term();
        // A deposed leader would mistake records beyond its own log for a diverged history.
        var answer = CachedReads.attempt(() -> answer(ask, isSource && ask.term() <= term));
        if (answer instanceof KeptFetchResponse.Piece piece)
            parts.meter().add(ReplicationMetric.KEPT_BYTES_GIVEN, piece.bytes().byteSize());
        context.send(from, new Kept(term, ask.link(), answer));
    }

    private KeptFetchResponse answer(FetchKept ask, boolean isCurrent) throws IOException {
        if (!parts.local().state().isAvailable()) return new KeptFetchResponse.Whole(0);
        int max = parts.config().shipping().chunkBytes();
        return isCurrent ? kept.handleFollowerFetch(ask.ask(), max) : kept.handleFetch(ask.ask(), max, false);
    }
}
