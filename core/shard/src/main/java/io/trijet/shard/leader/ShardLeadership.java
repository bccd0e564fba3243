// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.leader;

import io.trijet.cluster.config.NodeConfig;
import io.trijet.environment.NodeId;
import io.trijet.environment.Scope;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.replication.Leadership;
import io.trijet.replication.Replication;
import io.trijet.shard.ShardContext;
import io.trijet.shard.append.Appender;
import io.trijet.shard.append.Write;
import io.trijet.storage.Log;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.function.LongSupplier;

/// The leadership of a shard as this node sees it. If another node is the leader, builds the error message for the
/// client.
///
/// Owned by the shard's lane.
public final class ShardLeadership {
    private final Appender appender;
    private final Replication replication;
    private final Log log;
    private final LongSupplier indexedEnd;
    private final NodeConfig config;
    private final String shard;

    private final ArrayDeque<PendingCheck> queries = new ArrayDeque<>();

    /// A linearizable read (`whenCertain`) that is waiting for indexing to catch up. `position` is its read index:
    /// the high watermark at the moment when this node confirmed that it leads in `term`.
    private record PendingCheck(long term, long position, Runnable then, Runnable otherwise) {}

    /// Creates the instance. `indexedEnd` supplies the position that every index has reached.
    public ShardLeadership(
            ShardContext context, Appender appender, Replication replication, Log log, LongSupplier indexedEnd) {
        this.appender = appender;
        this.replication = replication;
        this.log = log;
        this.indexedEnd = indexedEnd;
        this.config = context.config();
        this.shard = context.name();
    }

    /// Returns whether this node is the leader and accepts writes.
    public boolean isHere() {
        return appender.isOpen();
    }

    /// Returns whether this node is the leader and has read the uncommitted tail of its log, which takes a moment after
    /// its election. Until then it may not know messages that the previous leader has delivered.
    public boolean knowsTail() {
        return appender.isLeading() && replication.leadership() instanceof Leadership.Leading;
    }

    /// Returns whether this node is the leader, but accepts no writes until its disk has space.
    public boolean isOutOfSpace() {
        return appender.isLeading() && appender.space().isExhausted();
    }

    /// Returns the scope for work that only the current leader may do; see `Appender.termScope`.
    public Scope termScope() {
        return appender.termScope();
    }

    /// Returns a scope that closes as soon as `isHere` turns false; see `Appender.appendScope`.
    public Scope appendScope() {
        return appender.appendScope();
    }

    /// Returns false if the write must be rejected because no slave is in sync; see `Write`.
    public boolean admits(Write write) {
        return appender.admits(write, false);
    }

    /// Like `admits`, for a kind of write that is stored without a slave while its backlog has room.
    public boolean admits(Write write, boolean hasBacklogRoom) {
        return appender.admits(write, hasBacklogRoom);
    }

    /// Returns whether the first record of the latest term is committed and indexed. Until then, a new or restarted
    /// leader may not know which records of earlier terms were already committed and visible to clients.
    public boolean isTermSafe() {
        var terms = log.terms();
        // A leader that has rebuilt an index resumes its term, and has forgotten which records it appended before.
        boolean knowsOwnRecords = !appender.isLeading() || hasIndexed(appender.leadsFrom());
        return knowsOwnRecords
                && !terms.isEmpty()
                && indexedEnd.getAsLong() > terms.getLast().position();
    }

    /// Returns whether every index has reached this log position.
    public boolean hasIndexed(long position) {
        return indexedEnd.getAsLong() >= position;
    }

    /// Returns the end of the committed log.
    public long safeEnd() {
        return replication.safeEnd();
    }

    /// Returns the size of the committed log that is not indexed yet, or 0 unless `isHere`.
    public long unindexedBytes() {
        return isHere() ? Math.max(0, safeEnd() - indexedEnd.getAsLong()) : 0;
    }

    /// Runs `then` once the indexes contain every record that any leader acknowledged before this call; sends are
    /// acknowledged before they are indexed. Runs `otherwise` if this node is not the leader or loses leadership
    /// first.
    public void whenCertain(Runnable then, Runnable otherwise) {
        replication.confirmLead(
                () -> {
                    queries.add(new PendingCheck(term(), replication.safeEnd(), then, otherwise));
                    completeChecks();
                },
                otherwise);
    }

    /// Completes the waiting `whenCertain` calls for which indexing has caught up, and fails those whose leadership
    /// has ended. Called when the indexes advance or leadership changes.
    public void completeChecks() {
        for (var first = queries.peek(); first != null; first = queries.peek()) {
            boolean leads = replication.leadership() instanceof Leadership.Leading(long term) && term == first.term;
            if (leads && indexedEnd.getAsLong() < first.position) return;
            queries.remove();
            (leads ? first.then : first.otherwise).run();
        }
    }

    /// Returns whether the rule that two zones acknowledge each write (`ack-zones = 2`) is suspended for this
    /// shard. It is suspended from a forced recovery until a second zone has a voter again.
    public boolean waivesZones() {
        return replication.recovery().waivesZones();
    }

    /// Returns the current leader, if this member knows one.
    public Optional<NodeId> leader() {
        return switch (replication.leadership()) {
            case Leadership.Leading _ -> Optional.of(config.self());
            case Leadership.Following following -> following.leader();
        };
    }

    /// Returns the latest term that this member knows.
    public long term() {
        return switch (replication.leadership()) {
            case Leadership.Leading leading -> leading.term();
            case Leadership.Following following -> following.term();
        };
    }

    /// Returns the error message for a write to a non-leader, naming the leader if it is known.
    public String rejection() {
        if (isOutOfSpace())
            return "the disk of node " + config.self() + " is 100 % full, so nothing can be stored;"
                    + " free up space outside its data directory";
        var leader = leader();
        if (leader.isEmpty()) {
            var remedy = config.electsLeaders()
                    ? "a majority of its voters must elect one"
                    : "start the last leader, or promote a node";
            return "node " + config.self() + " is not the leader of " + shard + " and knows no leader; " + remedy;
        }
        return "node " + config.self() + " is not the leader of " + shard + "; the leader is " + leader.get() + " at "
                + config.member(leader.get()).broker();
    }

    /// Returns the error response to a request that only the leader can serve.
    public Response notLeader() {
        return Response.reject(ResponseCode.SERVICE_NOT_AVAILABLE, rejection());
    }
}
