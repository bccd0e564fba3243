// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.leader;

import io.trijet.cluster.config.NodeConfig;
import io.trijet.environment.NodeId;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.replication.Leadership;
import io.trijet.replication.Replication;
import io.trijet.shard.ShardContext;
import io.trijet.shard.append.Appender;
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

    /// It was asked in `term`, when the log was safe up to `position`.
    private record PendingCheck(long term, long position, Runnable then, Runnable otherwise) {}

    /// `indexedEnd` is where every index of the log has come to.
    public ShardLeadership(
            ShardContext context, Appender appender, Replication replication, Log log, LongSupplier indexedEnd) {
        this.appender = appender;
        this.replication = replication;
        this.log = log;
        this.indexedEnd = indexedEnd;
        this.config = context.config();
        this.shard = context.name();
    }

    /// True while changes and messages are taken here.
    public boolean isHere() {
        return appender.isOpen();
    }

    /// Whether the first record of the newest term is safe and every index has reached it. Before that, a leader
    /// may not know how far its predecessor's log, or its own before a restart, was safe and already visible to
    /// clients.
    public boolean isTermSafe() {
        var terms = log.terms();
        return !terms.isEmpty() && indexedEnd.getAsLong() > terms.getLast().position();
    }

    /// Whether every index has reached this position of the log.
    public boolean hasIndexed(long position) {
        return indexedEnd.getAsLong() >= position;
    }

    /// Runs `then` once the indexes have all that was acknowledged before this call, here or by another leader. A send
    /// is acknowledged before it is indexed. Runs `otherwise` if this node does not lead until then.
    public void whenCertain(Runnable then, Runnable otherwise) {
        replication.confirmLead(
                () -> {
                    queries.add(new PendingCheck(term(), replication.safeEnd(), then, otherwise));
                    completeChecks();
                },
                otherwise);
    }

    /// The indexes have come further, or the leadership has changed.
    public void completeChecks() {
        for (var first = queries.peek(); first != null; first = queries.peek()) {
            boolean leads = replication.leadership() instanceof Leadership.Leading(long term) && term == first.term;
            if (leads && indexedEnd.getAsLong() < first.position) return;
            queries.remove();
            (leads ? first.then : first.otherwise).run();
        }
    }

    /// True after a forced recovery until a second zone votes again: `ack-zones = 2` does not hold for this shard.
    public boolean waivesZones() {
        return replication.recovery().waivesZones();
    }

    /// Who leads as far as this member knows.
    public Optional<NodeId> leader() {
        return switch (replication.leadership()) {
            case Leadership.Leading _ -> Optional.of(config.self());
            case Leadership.Following following -> following.leader();
        };
    }

    /// The last term that this member knows.
    public long term() {
        return switch (replication.leadership()) {
            case Leadership.Leading leading -> leading.term();
            case Leadership.Following following -> following.term();
        };
    }

    /// Why nothing can be written here.
    public String rejection() {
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

    /// The response to a request that only the leader can serve.
    public Response notLeader() {
        return Response.reject(ResponseCode.SERVICE_NOT_AVAILABLE, rejection());
    }
}
