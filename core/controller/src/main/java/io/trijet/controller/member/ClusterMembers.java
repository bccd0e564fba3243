// SPDX-License-Identifier: Apache-2.0
package io.trijet.controller.member;

import io.trijet.cluster.config.NodeList;
import io.trijet.controller.log.ClusterLog;
import io.trijet.protocol.AdminRequest;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.replication.FeatureLevel;
import io.trijet.shard.ShardContext;
import io.trijet.shard.append.AppendOutcome;
import io.trijet.shard.feature.Feature;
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
                (request, exchange) -> log(
                        request.list(),
                        rejection -> rejection.ifPresentOrElse(
                                why -> exchange.reject(ResponseCode.SYSTEM_ERROR, why),
                                () -> exchange.answer(Response.ok()))));
    }

    /// `rejection` is called on the lane with the reason for a rejection, or with empty once `next` is safe. A node
    /// that is not the leader forwards the request.
    public void change(NodeList next, Consumer<Optional<String>> rejection) {
        boolean isElsewhere =
                !parts.leadership().isHere() && parts.leadership().leader().isPresent();
        if (!isElsewhere) {
            log(next.toString(), rejection);
            return;
        }
        // The leader may not have received a new node's disk report.
        var lack = disks.usage().objection(context.config().nodes().list(), next);
        if (lack.isPresent()) rejection.accept(lack);
        else passOn(next, rejection);
    }

    /// Makes a change that no operator waits for. A rejection is logged, and the caller decides again later.
    void changeBecause(String reason, NodeList next) {
        LOG.info("nodes=\"{}\" because {}", next, reason);
        change(next, rejection -> rejection.ifPresent(why -> LOG.warn("node list not changed why=\"{}\"", why)));
    }

    private void passOn(NodeList next, Consumer<Optional<String>> rejection) {
        var fields = Fields.of("list", next.toString());
        parts.router()
                .askOwnShard(context, RequestCode.CHANGE_NODES, fields, answer -> rejection.accept(reported(answer)));
    }

    private static Optional<String> reported(Optional<Frame> answer) {
        if (answer.isEmpty())
            return Optional.of("the leader of the first broker name did not respond in time:"
                    + " check whether the nodes are changing, and try again if not");
        boolean isDone = answer.get().code() == ResponseCode.SUCCESS;
        return isDone
                ? Optional.empty()
                : Optional.of(String.valueOf(answer.get().remark()));
    }

    private void log(String text, Consumer<Optional<String>> rejection) {
        NodeList next;
        try {
            next = NodeList.parse(text);
        } catch (IllegalArgumentException e) {
            rejection.accept(Optional.of("invalid node list: " + e.getMessage()));
            return;
        }
        var why = context.config().electsLeaders() ? notLeading().or(() -> objection(next)) : objection(next);
        if (why.isPresent()) {
            rejection.accept(why);
            return;
        }
        boolean isProposed = parts.machine()
                .propose(
                        new NodesListed(context.config().clusterId(), next),
                        parts.appender()
                                .untilServed(
                                        appended -> rejection.accept(
                                                appended == AppendOutcome.SAFE
                                                        ? Optional.empty()
                                                        : Optional.of(
                                                                "the other nodes did not confirm the change in time: try again"))));
        if (!isProposed) rejection.accept(Optional.of("the leader is transferring leadership: try again"));
    }

    /// The data directories that may vote in the first shard now, by the numbers of their nodes.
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

    private Optional<String> notLeading() {
        return parts.leadership().isHere()
                ? Optional.empty()
                : Optional.of(parts.leadership().rejection());
    }

    /// Why the cluster could not, or should not, come to these nodes, as far as this node knows. Changes nothing.
    public Optional<String> objection(NodeList next) {
        var config = context.config();
        if (!config.electsLeaders())
            return Optional.of(
                    "the nodes are fixed in mode " + config.mode() + ": they can be changed only in mode raft");
        var tooEarly = parts.level().rejection(FeatureLevel.VOTERS, "membership changes");
        if (tooEarly.isPresent()) return tooEarly;
        var before = parts.machine().state().nodes(config.clusterId());
        return NodeListRule.objection(before, config.memberIds(), next)
                .or(() -> NodeListRule.newShards(before, next, config.shards()))
                .or(() -> NodeListRule.replicationFactor(next, config.added().count(next)))
                .or(() -> NodeListRule.stillVoting(
                        next, context.name(), parts.replication().view().voters()))
                .or(() -> disks.usage().objection(before, next))
                .or(() -> memory.objection(before, next));
    }
}
