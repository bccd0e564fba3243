// SPDX-License-Identifier: Apache-2.0
package io.trijet.lab.cluster;

import io.trijet.api.answer.AnswerJson;
import io.trijet.api.answer.ClusterVoters;
import io.trijet.harness.cluster.ClusterDirectory;
import io.trijet.harness.cluster.ClusterException;
import io.trijet.harness.cluster.ClusterShape;
import io.trijet.harness.cluster.NodeApiClient;
import io.trijet.harness.cluster.NodePlan;
import io.trijet.harness.cluster.NodeProcesses;
import io.trijet.harness.cluster.PeerAddresses;
import io.trijet.harness.cluster.StartWait.WaitPolicy;
import io.trijet.lab.http.LabProblem;
import io.trijet.lab.operation.Operation.Work;
import io.trijet.lab.watch.ClusterEvent.Kind;
import io.trijet.lab.watch.ClusterView.NodeView;
import io.trijet.lab.watch.LabHistory;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Adds nodes to a running cluster (`raft`): formats and starts them, then asks the cluster to admit them.
///
/// The nodes are added to the plan before the request is made, so a lab that crashes in between repeats the request
/// when it is reopened. If the cluster rejects the nodes, they are deleted.
public final class ClusterGrowth {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterGrowth.class);
    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration POLL = Duration.ofMillis(300);
    private static final int REJECTIONS = 3;

    private final Supervisor supervisor;
    private final NodeProcesses processes;
    private final PeerAddresses peerAddresses;
    private final LabHistory history;
    private final AtomicBoolean isGrowing = new AtomicBoolean();

    /// The result of adding nodes. `mayFail` is the number of voter failures that the cluster now tolerates.
    public record Grown(List<String> added, List<String> voters, int mayFail) {}

    public ClusterGrowth(
            Supervisor supervisor, NodeProcesses processes, PeerAddresses peerAddresses, LabHistory history) {
        this.supervisor = supervisor;
        this.processes = processes;
        this.peerAddresses = peerAddresses;
        this.history = history;
    }

    /// Finishes adding nodes if the previous lab process exited halfway. Sends the join request again for the nodes
    /// that are formatted but are not members yet.
    public void resume() {
        var last = supervisor.plan().filter(plan -> plan.mode().electsLeaders()).stream()
                .flatMap(plan -> plan.nodes().reversed().stream())
                .takeWhile(ClusterDirectory::isWaiting)
                .toList();
        if (last.isEmpty()) return;
        var _ = startJoinRequest(last.reversed());
    }

    /// Adds nodes, and waits until they have caught up, are voters in every shard and accept clients. Interrupting
    /// the wait does not cancel the change.
    public Grown add(int count, Work.Progress progress) throws ClusterException, InterruptedException {
        if (!isGrowing.compareAndSet(false, true))
            throw LabProblem.conflict(
                    "nodes are already being added", "wait until they are voters; see GET /v1/operations");
        try {
            var joining = supervisor.withLock(() -> begin(count));
            var names = joining.stream().map(NodePlan::name).toList();
            progress.report(String.join(", ", names) + " start");
            await(startJoinRequest(joining));
            var voters = awaitVotes(names, progress);
            supervisor.starts(WaitPolicy.usual()).untilServing(joining);
            for (var node : joining) history.logEvent(Kind.JOINED, node, "is a voter for every broker name.");
            return new Grown(names, voters, (voters.size() - 1) / 2);
        } finally {
            isGrowing.set(false);
        }
    }

    // ---- Node processes (under the supervisor's lock)

    private List<NodePlan> begin(int count) throws ClusterException, InterruptedException {
        supervisor.requireNotSuspended();
        supervisor.requireOpen();
        int size = requireRoom(count);
        try {
            var joining = supervisor.resize(size + count).nodes().subList(size, size + count);
            for (var node : joining) supervisor.begin(node);
            return joining;
        } catch (ClusterException e) {
            rollBack(size);
            throw e;
        }
    }

    /// Checks that `count` nodes can be added, and returns the current number of nodes.
    private int requireRoom(int count) {
        var plan = supervisor
                .plan()
                .orElseThrow(() -> LabProblem.conflict("there is no cluster yet", "start one with ./trijet up"));
        if (!plan.mode().electsLeaders())
            throw LabProblem.conflict(
                    "nodes cannot be added to a cluster in mode " + plan.mode().word(),
                    "adding nodes requires mode raft: ./trijet up --mode"
                            + " raft --fresh, which discards this cluster's data");
        if (!peerAddresses.supportsJoining())
            throw LabProblem.conflict(
                    "adding nodes needs Linux while network faults are enabled",
                    "restart the lab with ./trijet up --no-faults");
        int size = plan.nodes().size();
        int max = ClusterShape.maximumNodes(plan.shape().shardCount());
        if (size + count > max)
            throw LabProblem.conflict(
                    "the cluster has " + size + " nodes; " + count + " more would exceed the limit of " + max,
                    size == max ? "no more nodes can be added" : "add at most " + (max - size));
        // A node that is down would not learn the addresses of the new nodes.
        for (var state : supervisor.states())
            if (!state.isRunning())
                throw LabProblem.conflict("node " + state.name() + " is " + state.process(), "start it first");
        return size;
    }

    /// Undoes a failed attempt to add nodes, by deleting all but the first `size` nodes. If any new node has
    /// already joined, a quorum may depend on its data, so nothing is deleted and false is returned.
    private boolean rollBack(int size) throws ClusterException, InterruptedException {
        return supervisor.withLock(() -> {
            var others = supervisor.states().stream().skip(size).toList();
            for (var state : others) if (state.pid().isPresent()) supervisor.stop(state.plan(), Supervisor.How.KILL);
            if (others.stream().map(NodeView::plan).allMatch(ClusterDirectory::isWaiting)) {
                supervisor.resize(size);
                return true;
            }
            for (var state : others) supervisor.begin(state.plan());
            return false;
        });
    }

    // ---- Cluster membership

    /// Sends the join request on a separate thread, so that the caller can stop waiting.
    private FutureTask<Boolean> startJoinRequest(List<NodePlan> joining) {
        var task = new FutureTask<>(() -> {
            try {
                requestJoin(joining);
                return true;
            } catch (NodeApiClient.Rejected e) {
                LOG.warn("nodes not added nodes={} reason=\"{}\"", joining.size(), e.detail());
                if (!rollBack(supervisor.states().size() - joining.size())) return true;
                throw new LabProblem(e.status(), e.detail(), e.hint(), e);
            }
        });
        Thread.ofVirtual().name("add-nodes").start(task);
        return task;
    }

    private static void await(FutureTask<Boolean> task) throws InterruptedException {
        try {
            task.get();
        } catch (ExecutionException e) {
            throw e.getCause() instanceof Exception why ? LabProblem.of(why) : new IllegalStateException(e);
        }
    }

    /// Requests that the cluster add the new nodes, retrying for as long as no member responds; the request is
    /// idempotent. Gives up only after several rejections, because a single one may be a timeout of a request that
    /// succeeded.
    private void requestJoin(List<NodePlan> joining)
            throws ClusterException, InterruptedException, NodeApiClient.Rejected {
        int rejections = 0;
        while (true) {
            supervisor.requireOpen();
            for (var member : supervisor.running()) {
                var known = joining.contains(member) ? Optional.<ClusterVoters>empty() : voters(member);
                try {
                    if (known.isPresent() && requestJoin(member, known.get(), joining)) return;
                } catch (NodeApiClient.Rejected e) {
                    if (++rejections == REJECTIONS) throw e;
                }
            }
            Thread.sleep(POLL);
        }
    }

    private boolean requestJoin(NodePlan member, ClusterVoters known, List<NodePlan> joining)
            throws InterruptedException, NodeApiClient.Rejected {
        var unknown = joining.stream()
                .filter(node -> !known.members().contains(node.name()))
                .toList();
        if (unknown.isEmpty()) return true;
        var wanted = new TreeSet<>(known.wanted());
        for (var node : unknown) wanted.add(node.name());
        try {
            var addresses = new TreeSet<String>();
            for (var node : unknown) addresses.add(node.name() + "@" + peerAddresses.addressForAll(node, processes));
            var request = Map.of("nodes", wanted, "coming", String.join(",", addresses));
            processes.http().post(member, "/v1/voters", request, RESPONSE_TIMEOUT);
            return true;
        } catch (IOException e) {
            LOG.info("no response to the request to add nodes node={} reason={}", member.name(), e.getMessage());
            return false;
        }
    }

    /// Queries a member for the cluster's voters; empty if the request fails.
    private Optional<ClusterVoters> voters(NodePlan member) throws InterruptedException {
        try {
            return Optional.of(
                    AnswerJson.read(processes.http().get(member, "/v1/voters", RESPONSE_TIMEOUT), ClusterVoters.class));
        } catch (IOException | NodeApiClient.Rejected e) {
            return Optional.empty();
        }
    }

    /// Waits until the new nodes are voters in every shard, and returns all voters.
    private List<String> awaitVotes(List<String> joining, Work.Progress progress)
            throws ClusterException, InterruptedException {
        var percent = new AtomicInteger();
        progress.measuredBy(percent::get);
        var reported = "";
        while (true) {
            supervisor.requireOpen();
            for (var member : supervisor.running()) {
                var now = voters(member).filter(known -> known.wanted().containsAll(joining));
                if (now.isEmpty()) continue;
                if (now.get().areAllSettled()) return now.get().wanted();
                var shards = now.get().shards();
                var missing = shards.stream()
                        .filter(shard -> !shard.hasWantedVoters())
                        .map(ClusterVoters.Shard::brokerName)
                        .collect(Collectors.joining(", "));
                long settled = shards.stream()
                        .filter(ClusterVoters.Shard::hasWantedVoters)
                        .count();
                percent.set((int) (settled * 100 / shards.size()));
                var text = String.join(", ", joining) + " replicate all messages, then become voters for " + missing;
                if (!text.equals(reported)) progress.report(text);
                reported = text;
                break;
            }
            Thread.sleep(POLL);
        }
    }
}
