// SPDX-License-Identifier: Apache-2.0
package io.trijet.controller.member;

import static io.trijet.controller.member.NodeListRejection.Kind.NO_ROOM;
import static io.trijet.controller.member.NodeListRejection.Kind.TOO_EARLY;
import static io.trijet.controller.member.NodeListRejection.Kind.UNSUPPORTED;

import io.trijet.cluster.config.NodeList;
import io.trijet.controller.log.ClusterLog;
import io.trijet.protocol.AdminRequest;
import io.trijet.protocol.CallOutcome;
import io.trijet.protocol.CallOutcome.Applied;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.replication.FeatureLevel;
import io.trijet.shard.ShardContext;
import io.trijet.shard.append.AppendOutcome;
import io.trijet.shard.append.Write;
import io.trijet.shard.feature.Feature;
import io.trijet.shard.request.Exchange;
import io.trijet.shard.request.RequestHandlers;
import io.trijet.shard.state.StateChange.NodesListed;
import io.trijet.shard.state.StateMemory;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Records the cluster's nodes, and which of them are to vote in every shard (`raft`), in the first shard's log. Owned
/// by that shard's lane.
///
/// Every node follows that list, and each shard's leader changes its voters on its own once the new ones are in sync.
/// An operator's request is therefore a single record, and it is carried out whichever node fails meanwhile.
public final class ClusterMembers implements Feature {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterMembers.class);

    private final ShardContext context;
    private final ClusterLog parts;
    private final DiskReports disks;
    private final StateMemory memory;

    public ClusterMembers(ShardContext context, ClusterLog parts, DiskReports disks, StateMemory memory) {
        this.context = context;
        this.parts = parts;
        this.disks = disks;
        this.memory = memory;
    }

    @Override
    public void install(RequestHandlers handlers) {
        handlers.on(
                AdminRequest.ChangeNodes.class,
                (request, exchange) -> log(request.list(), outcome -> answer(outcome, exchange)));
    }

    private static void answer(CallOutcome<Applied> outcome, Exchange exchange) {
        switch (outcome) {
            case CallOutcome.Done<?> _ -> exchange.answer(Response.ok());
            case CallOutcome.Rejected<?> rejected -> exchange.reject(ResponseCode.SYSTEM_ERROR, rejected.message());
            case CallOutcome.Failure<?> unknown -> exchange.abandon(unknown.message());
        }
    }

    /// Proposes a list, through the leader if that is another node. Calls `whenKnown` on the lane.
    public void propose(NodeList next, Consumer<CallOutcome<Applied>> whenKnown) {
        boolean isElsewhere =
                !parts.leadership().isHere() && parts.leadership().leader().isPresent();
        if (!isElsewhere) {
            log(next.toString(), whenKnown);
            return;
        }
        // The leader may not have received a new node's disk report.
        var lack = disks.usage().objection(context.config().nodes().list(), next);
        if (lack.isPresent()) whenKnown.accept(rejected(lack.get().message()));
        else forward(next, whenKnown);
    }

    /// Proposes an automatic change of the node list, and logs its reason. A rejection is only logged; the caller
    /// is expected to try again later.
    void changeBecause(String reason, NodeList next) {
        LOG.info("nodes=\"{}\" because {}", next, reason);
        propose(
                next,
                outcome ->
                        outcome.failureMessage().ifPresent(why -> LOG.warn("node list not changed why=\"{}\"", why)));
    }

    private void forward(NodeList next, Consumer<CallOutcome<Applied>> whenKnown) {
        var request = new AdminRequest.ChangeNodes(next.toString());
        parts.router()
                .submit(request, context.number(), context.lane(), result -> whenKnown.accept(request.outcome(result)));
    }

    private static CallOutcome<Applied> rejected(String message) {
        return new CallOutcome.Rejected<>(CallOutcome.Reason.OTHER, message);
    }

    private static CallOutcome<Applied> outcomeOf(AppendOutcome appended) {
        return Write.CHANGE.succeeded(appended)
                ? CallOutcome.applied()
                : new CallOutcome.Unconfirmed<>("the other nodes did not confirm the change in time");
    }

    private void log(String text, Consumer<CallOutcome<Applied>> whenKnown) {
        NodeList next;
        try {
            next = NodeList.parse(text);
        } catch (IllegalArgumentException e) {
            whenKnown.accept(rejected("invalid node list: " + e.getMessage()));
            return;
        }
        var why = context.config().electsLeaders() ? notLeading().or(() -> objection(next)) : objection(next);
        if (why.isPresent()) {
            whenKnown.accept(rejected(why.get().message()));
            return;
        }
        boolean isProposed = parts.machine()
                .propose(
                        new NodesListed(context.config().clusterId(), next),
                        parts.appender().untilServed(appended -> whenKnown.accept(outcomeOf(appended))));
        if (!isProposed) whenKnown.accept(rejected("the leader is transferring leadership: try again"));
    }

    /// Returns the directory ids of the first shard's current voters, keyed by node number.
    SortedMap<Integer, String> founders() {
        var founders = new TreeMap<Integer, String>();
        var voters = parts.replication().view().voters();
        var directories = parts.replication().votingDirectories();
        for (var node : context.config().members()) {
            int number = context.config().numberOf(node.node());
            boolean votes = voters.now().contains(node.node()) && number < directories.size();
            if (votes && !directories.get(number).isEmpty()) founders.put(number, directories.get(number));
        }
        return founders;
    }

    private Optional<NodeListRejection> notLeading() {
        return parts.leadership().isHere()
                ? Optional.empty()
                : Optional.of(TOO_EARLY.because(parts.leadership().rejection()));
    }

    /// Validates a new node list against this node's view, without applying it. Returns the reason for rejecting
    /// it, or empty.
    public Optional<NodeListRejection> objection(NodeList next) {
        var config = context.config();
        if (!config.electsLeaders())
            return Optional.of(UNSUPPORTED.because(
                    "the nodes are fixed in mode " + config.mode() + ": they can be changed only in mode raft"));
        var tooEarly = parts.level().rejection(FeatureLevel.VOTERS, "membership changes");
        if (tooEarly.isPresent())
            return Optional.of(UNSUPPORTED.because(tooEarly.get().message()));
        var before = parts.machine().state().nodes(config.clusterId());
        return NodeListRule.objection(before, config.memberIds(), next)
                .or(() -> NodeListRule.newShards(before, next, config.shards()))
                .or(() -> NodeListRule.replicationFactor(next, config.added().count(next)))
                .or(() -> NodeListRule.stillVoting(
                        next, context.name(), parts.replication().view().voters()))
                .or(() -> disks.usage().objection(before, next))
                .or(() -> memory.placementError(before, next).map(heap -> NO_ROOM.because(heap.message())));
    }
}
