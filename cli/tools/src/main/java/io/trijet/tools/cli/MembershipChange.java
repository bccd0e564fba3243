// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.cli;

import io.trijet.api.answer.ClusterVoters;
import io.trijet.api.answer.ReplicationReport;
import io.trijet.tools.exit.ExitCode;
import io.trijet.tools.exit.Failure;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// The common part of the commands that change a cluster's membership. Prints the outcome to expect, requests the
/// change, and waits until it has completed for every shard. A removed node leaves once its vote is no longer needed.
final class MembershipChange {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final long POLL_MILLIS = 500;
    /// A follower learns of a committed change a moment after the leader.
    private static final int CONFIRMATION_POLLS = 6;

    private static final int DEFAULT_REPLICATION_FACTOR = 3;

    @Mixin
    private CommandContext context = new CommandContext();

    @Option(
            names = "--dry-run",
            description = "show the resulting voters, or why the change is rejected, without changing anything")
    private boolean isDry;

    @Option(
            names = "--cancel",
            description = "cancel the same command while it is in progress, or revert an addition afterwards")
    private boolean isCancelled;

    @Option(
            names = "--linger",
            paramLabel = "TIME",
            defaultValue = "35s",
            converter = UnitOptions.TimeOrSeconds.class,
            description = "how long leaving nodes keep forwarding the requests of"
                    + " clients with old routes (default: ${DEFAULT-VALUE})")
    private Duration linger = Duration.ofSeconds(35);

    /// The result of a membership change. `changed` is false after a dry run.
    record Outcome(boolean changed, List<String> voters) {}

    /// Sets the replication factor of every shard except the first. A value of 0 replicates to all nodes.
    int setReplicationFactor(int replicationFactor) throws Failure, InterruptedException {
        if (isCancelled)
            throw new Failure(
                    ExitCode.USAGE,
                    "--cancel cannot be used with copies",
                    "set the previous replication factor instead");
        try (var api = context.nodes().anyToLeader()) {
            var before = api.get("/v1/voters", ClusterVoters.class, TIMEOUT);
            api.post(
                    "/v1/voters",
                    Map.of("nodes", before.wanted(), "copies", replicationFactor, "dryRun", isDry),
                    TIMEOUT);
            if (isDry)
                return context.done(
                        new Outcome(false, before.wanted()),
                        "each broker name would be replicated on " + nodes(replicationFactor));
            awaitVoters(api, before.wanted(), List.of(), List.of());
            var kept = new StringBuilder("each broker name is replicated on " + nodes(replicationFactor));
            for (var shard : api.get("/v1/voters", ClusterVoters.class, TIMEOUT).shards())
                kept.append("\nbroker name ")
                        .append(shard.brokerName())
                        .append(": ")
                        .append(text(shard.voters()));
            return context.done(new Outcome(true, before.wanted()), kept.toString());
        }
    }

    /// Assigns nodes to racks, and waits for the resulting replica moves. `racks` is keyed by node name.
    int assignRacks(Map<String, String> racks) throws Failure, InterruptedException {
        if (isCancelled)
            throw new Failure(ExitCode.USAGE, "--cancel cannot be used with racks", "set the previous racks instead");
        try (var api = context.nodes().anyToLeader()) {
            var before = api.get("/v1/voters", ClusterVoters.class, TIMEOUT);
            requireMembers(before, racks.keySet());
            api.post("/v1/voters", Map.of("nodes", before.wanted(), "racks", racks, "dryRun", isDry), TIMEOUT);
            if (!isDry) awaitVoters(api, before.wanted(), List.of(), List.of());
            var reported = new StringBuilder(isDry ? "current racks:" : "racks:");
            for (var place : api.get("/v1/voters", ClusterVoters.class, TIMEOUT).racks())
                reported.append("\n").append(place.node()).append(": ").append(place.rack());
            return context.done(new Outcome(!isDry, before.wanted()), reported.toString());
        }
    }

    private static String nodes(int replicationFactor) {
        return replicationFactor == 0 ? "all nodes" : replicationFactor + " nodes, and the first broker name on all";
    }

    /// Adds the nodes in `joining` as members and voters, and removes those in `leaving`. Also sets the replication
    /// factor (0 for all nodes) if the operator specified one.
    int change(Collection<String> joining, Collection<String> leaving, OptionalInt replicationFactor)
            throws Failure, InterruptedException {
        var nodes = new ArrayList<NewNode>();
        for (var one : joining) nodes.add(NewNode.parse(one));
        var names = nodes.stream().map(NewNode::name).toList();
        return isCancelled
                ? change(leaving, names, List.of(), OptionalInt.empty())
                : change(names, leaving, nodes, replicationFactor);
    }

    private int change(Collection<String> joining, Collection<String> leaving, List<NewNode> added, OptionalInt chosen)
            throws Failure, InterruptedException {
        NodeActions.requireLinger(linger);
        try (var api = context.nodes().anyToLeader()) {
            var before = api.get("/v1/voters", ClusterVoters.class, TIMEOUT);
            requireKnown(before, added);
            requireMembers(before, leaving);
            var wanted = new TreeSet<>(before.wanted());
            wanted.removeAll(leaving);
            wanted.addAll(joining);
            var voters = List.copyOf(wanted);
            int replicationFactor = chosen.orElse(defaultReplicationFactor(before, voters.size()));
            var addresses = NewNode.addresses(added);
            var request = Map.of(
                    "nodes",
                    voters,
                    "coming",
                    addresses,
                    "leaving",
                    leaving,
                    "copies",
                    replicationFactor,
                    "dryRun",
                    isDry);
            var outlook = toleranceText(voters, replicationFactor)
                    + (joining.size() > leaving.size() ? placementText(voters, replicationFactor) : "");
            api.post("/v1/voters", request, TIMEOUT);
            if (isDry) return context.done(new Outcome(false, voters), "voters would be: " + text(voters) + outlook);
            awaitVoters(api, voters, joining, leaving);
            if (!leaving.isEmpty()) completeRemoval(api, leaving, voters);
            var left = leaving.isEmpty()
                    ? ""
                    : "\n" + text(leaving) + " left the cluster and must be shut down permanently";
            return context.done(new Outcome(true, voters), "voters: " + text(voters) + outlook + left);
        }
    }

    /// Returns the replication factor to use if the operator specifies none, which is normally the current one. The
    /// exception is a cluster that replicates to all nodes and now grows beyond three: it switches to three
    /// replicas. A cluster that was already larger is left alone, since it was meant to tolerate more failures.
    private static int defaultReplicationFactor(ClusterVoters before, int voters) {
        boolean outgrows = before.wanted().size() <= DEFAULT_REPLICATION_FACTOR && voters > DEFAULT_REPLICATION_FACTOR;
        return before.copies() == 0 && outgrows ? DEFAULT_REPLICATION_FACTOR : before.copies();
    }

    private static String placementText(List<String> voters, int replicationFactor) {
        if (replicationFactor == 0 || replicationFactor >= voters.size()) return "";
        return "\neach broker name is replicated on " + nodes(replicationFactor)
                + " (trijet node copies)\nunless add-broker-names-after is 0s, the cluster gets one broker"
                + " name per node: open their ports to clients, each 100 above the previous one (group-ports)";
    }

    /// Completes the removal of nodes. If any is still alive, waits for `--linger` first, because a removed node
    /// forwards no requests and clients refresh their routes only every 30 s.
    private void completeRemoval(HttpApi api, Collection<String> leaving, List<String> voters)
            throws Failure, InterruptedException {
        if (!silent(api, leaving).containsAll(leaving)) {
            context.output.report("waiting " + linger.toSeconds() + " s, until clients have routes without "
                    + text(leaving) + " ...");
            Thread.sleep(linger);
        }
        // Discovered beforehand, because a removed node cannot reach the others.
        var staying = nodesListing(leaving, voters);
        try {
            api.post("/v1/voters", Map.of("left", leaving), TIMEOUT);
        } catch (Failure e) {
            // The leader disconnects a removed node at once, so its response can be lost if that node forwarded.
            if (e.code() != ExitCode.TRY_AGAIN || !isRemovalConfirmed(staying, leaving)) throw e;
        }
    }

    /// Returns the `voters` that list all of `leaving` as members. Only they can confirm a removal, because a node
    /// that never learned of a member does not list it either.
    private List<ClusterStatus.Node> nodesListing(Collection<String> leaving, List<String> voters)
            throws InterruptedException {
        var found = new ArrayList<ClusterStatus.Node>();
        try {
            for (var node : context.nodes().all())
                if (voters.contains(node.node()) && Nodes.members(node.http()).containsAll(leaving)) found.add(node);
            return List.copyOf(found);
        } catch (Failure e) {
            // A failed discovery must not prevent the removal.
            return List.of();
        }
    }

    /// Returns whether one of the `staying` nodes lists none of the `leaving` ones as a member, now or shortly.
    private static boolean isRemovalConfirmed(List<ClusterStatus.Node> staying, Collection<String> leaving)
            throws InterruptedException {
        for (int poll = 0; poll < CONFIRMATION_POLLS && !staying.isEmpty(); poll++) {
            if (poll > 0) Thread.sleep(POLL_MILLIS);
            for (var node : staying) {
                var members = Nodes.members(node.http());
                if (members.contains(node.node()) && Collections.disjoint(members, leaving)) return true;
            }
        }
        return false;
    }

    private static void requireKnown(ClusterVoters known, Collection<NewNode> added) throws Failure {
        for (var one : added)
            if (!known.members().contains(one.name()) && one.address().isEmpty())
                throw new Failure(
                        ExitCode.USAGE,
                        "node '" + one.name() + "' is not in the cluster yet; the cluster has " + text(known.members()),
                        "specify the address at which the other members reach it, for example " + one.name()
                                + "@10.0.0.4:10912");
    }

    private static void requireMembers(ClusterVoters known, Collection<String> removed) throws Failure {
        for (var one : removed)
            if (!known.members().contains(one))
                throw new Failure(
                        ExitCode.USAGE, "node '" + one + "' does not exist", "there are " + text(known.members()));
    }

    /// Polls and prints progress until every shard has its target voters. The shards proceed independently of this
    /// command, so stopping it does not stop the change.
    private void awaitVoters(HttpApi api, List<String> voters, Collection<String> joining, Collection<String> leaving)
            throws Failure, InterruptedException {
        var reported = "";
        var cancelHint = joining.isEmpty() && leaving.isEmpty() ? "" : "; --cancel reverts the change";
        boolean isWarned = false;
        while (true) {
            var now = api.get("/v1/voters", ClusterVoters.class, TIMEOUT);
            // Allow additional voters, because other nodes may join automatically in the meantime.
            boolean isReverted =
                    !now.wanted().containsAll(voters) || leaving.stream().anyMatch(now.wanted()::contains);
            if (isReverted)
                throw new Failure(
                        ExitCode.REJECTED,
                        "another request has changed the target voters to " + text(now.wanted()),
                        "check trijet status");
            if (now.areAllSettled()) return;
            var progress = missing(api, joining) + "waiting for these voters: "
                    + now.shards().stream()
                            .filter(shard -> !shard.hasWantedVoters())
                            .map(shard -> shard.brokerName() + ": " + text(shard.wanted()))
                            .collect(Collectors.joining("; "))
                    + "; the change continues even if this command is stopped ...";
            if (!progress.equals(reported)) context.output.report(progress);
            reported = progress;
            // Print the warnings only once, because the numbers in them change while replicas catch up.
            if (!isWarned) for (var why : now.warnings()) context.output.report(why + cancelHint);
            isWarned = !now.warnings().isEmpty();
            Thread.sleep(POLL_MILLIS);
        }
    }

    /// Returns a note on unreachable new nodes, which the operator may have forgotten to start; empty if there are
    /// none.
    private static String missing(HttpApi api, Collection<String> joining) throws Failure, InterruptedException {
        var silent = silent(api, joining);
        return silent.isEmpty() ? "" : text(silent) + " cannot be reached yet: not started? ";
    }

    private static Set<String> silent(HttpApi api, Collection<String> nodes) throws Failure, InterruptedException {
        var silent = new TreeSet<String>();
        for (var shard :
                ReplicationReport.of(api.get("/v1/replication", TIMEOUT)).shards())
            for (var replica : shard.replicas())
                if (nodes.contains(replica.node()) && !replica.state().equals("ALIVE")) silent.add(replica.node());
        return silent;
    }

    /// Describes how many node failures the voters tolerate. A `replicationFactor` of 0 means all nodes.
    private static String toleranceText(List<String> voters, int replicationFactor) {
        int each = replicationFactor == 0 ? voters.size() : Math.min(replicationFactor, voters.size());
        int failures = (each - 1) / 2;
        return "; " + (failures == 0 ? "none of them may fail" : "any " + failures + " of them may fail");
    }

    private static String text(Collection<String> nodes) {
        return String.join(", ", nodes);
    }
}
