// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.cli;

import io.trijet.api.answer.ClusterVoters;
import io.trijet.api.answer.ReplicationReport;
import io.trijet.tools.exit.ExitCode;
import io.trijet.tools.exit.Failure;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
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
    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final long LOOK_MILLIS = 500;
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
    int keep(int replicationFactor) throws Failure, InterruptedException {
        if (isCancelled)
            throw new Failure(
                    ExitCode.USAGE,
                    "--cancel cannot be used with copies",
                    "set the previous replication factor instead");
        try (var api = context.nodes().anyToLeader()) {
            var before = api.get("/v1/voters", ClusterVoters.class, PATIENCE);
            api.post(
                    "/v1/voters",
                    Map.of("nodes", before.wanted(), "copies", replicationFactor, "dryRun", isDry),
                    PATIENCE);
            if (isDry)
                return context.done(
                        new Outcome(false, before.wanted()),
                        "each broker name would be replicated on " + nodes(replicationFactor));
            follow(api, before.wanted(), List.of(), List.of());
            var kept = new StringBuilder("each broker name is replicated on " + nodes(replicationFactor));
            for (var shard :
                    api.get("/v1/voters", ClusterVoters.class, PATIENCE).shards())
                kept.append("\nbroker name ")
                        .append(shard.brokerName())
                        .append(": ")
                        .append(text(shard.voters()));
            return context.done(new Outcome(true, before.wanted()), kept.toString());
        }
    }

    /// Assigns nodes to racks, and waits for the resulting replica moves. `racks` is keyed by node name.
    int place(Map<String, String> racks) throws Failure, InterruptedException {
        if (isCancelled)
            throw new Failure(ExitCode.USAGE, "--cancel cannot be used with racks", "set the previous racks instead");
        try (var api = context.nodes().anyToLeader()) {
            var before = api.get("/v1/voters", ClusterVoters.class, PATIENCE);
            requireThere(before, racks.keySet());
            api.post("/v1/voters", Map.of("nodes", before.wanted(), "racks", racks, "dryRun", isDry), PATIENCE);
            if (!isDry) follow(api, before.wanted(), List.of(), List.of());
            var reported = new StringBuilder(isDry ? "current racks:" : "racks:");
            for (var place :
                    api.get("/v1/voters", ClusterVoters.class, PATIENCE).racks())
                reported.append("\n").append(place.node()).append(": ").append(place.rack());
            return context.done(new Outcome(!isDry, before.wanted()), reported.toString());
        }
    }

    private static String nodes(int replicationFactor) {
        return replicationFactor == 0 ? "all nodes" : replicationFactor + " nodes, and the first broker name on all";
    }

    /// Adds the nodes in `coming` as members and voters, and removes those in `going`. Also sets the replication
    /// factor (0 for all nodes) if the operator specified one.
    int change(Collection<String> coming, Collection<String> going, OptionalInt replicationFactor)
            throws Failure, InterruptedException {
        var nodes = new ArrayList<NewNode>();
        for (var one : coming) nodes.add(NewNode.parse(one));
        var names = nodes.stream().map(NewNode::name).toList();
        return isCancelled
                ? change(going, names, List.of(), OptionalInt.empty())
                : change(names, going, nodes, replicationFactor);
    }

    private int change(Collection<String> coming, Collection<String> going, List<NewNode> added, OptionalInt chosen)
            throws Failure, InterruptedException {
        NodeActions.requireLinger(linger);
        try (var api = context.nodes().anyToLeader()) {
            var before = api.get("/v1/voters", ClusterVoters.class, PATIENCE);
            requireKnown(before, added);
            requireThere(before, going);
            var wanted = new TreeSet<>(before.wanted());
            wanted.removeAll(going);
            wanted.addAll(coming);
            var voters = List.copyOf(wanted);
            int replicationFactor = chosen.orElse(defaultReplicationFactor(before, voters.size()));
            var addresses = NewNode.addresses(added);
            var request = Map.of(
                    "nodes",
                    voters,
                    "coming",
                    addresses,
                    "leaving",
                    going,
                    "copies",
                    replicationFactor,
                    "dryRun",
                    isDry);
            var outlook = standing(voters, replicationFactor)
                    + (coming.size() > going.size() ? sharing(voters, replicationFactor) : "");
            api.post("/v1/voters", request, PATIENCE);
            if (isDry) return context.done(new Outcome(false, voters), "voters would be: " + text(voters) + outlook);
            follow(api, voters, coming, going);
            if (!going.isEmpty()) dismiss(api, going);
            var left =
                    going.isEmpty() ? "" : "\n" + text(going) + " left the cluster and must be shut down permanently";
            return context.done(new Outcome(true, voters), "voters: " + text(voters) + outlook + left);
        }
    }

    /// Returns the replication factor to use if none is specified. A cluster that grows beyond three nodes stays at
    /// three replicas. A cluster that is already larger keeps its setting, since it was meant to tolerate more
    /// failures.
    private static int defaultReplicationFactor(ClusterVoters before, int voters) {
        boolean outgrows = before.wanted().size() <= DEFAULT_REPLICATION_FACTOR && voters > DEFAULT_REPLICATION_FACTOR;
        return before.copies() == 0 && outgrows ? DEFAULT_REPLICATION_FACTOR : before.copies();
    }

    private static String sharing(List<String> voters, int replicationFactor) {
        if (replicationFactor == 0 || replicationFactor >= voters.size()) return "";
        return "\neach broker name is replicated on " + nodes(replicationFactor)
                + " (trijet node copies)\nunless add-broker-names-after is 0s, the cluster gets one broker"
                + " name per node: open their ports to clients, each 100 above the previous one (group-ports)";
    }

    /// Completes the removal of nodes. If any is still alive, waits for `--linger` first, because a removed node
    /// forwards no requests and clients refresh their routes only every 30 s.
    private void dismiss(HttpApi api, Collection<String> going) throws Failure, InterruptedException {
        if (!silent(api, going).containsAll(going)) {
            context.output.report(
                    "waiting " + linger.toSeconds() + " s, until clients have routes without " + text(going) + " ...");
            Thread.sleep(linger);
        }
        api.post("/v1/voters", Map.of("left", going), PATIENCE);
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

    private static void requireThere(ClusterVoters known, Collection<String> removed) throws Failure {
        for (var one : removed)
            if (!known.members().contains(one))
                throw new Failure(
                        ExitCode.USAGE, "node '" + one + "' does not exist", "there are " + text(known.members()));
    }

    /// Polls and prints progress until every shard has its target voters. The shards proceed independently of this
    /// command, so stopping it does not stop the change.
    private void follow(HttpApi api, List<String> voters, Collection<String> coming, Collection<String> going)
            throws Failure, InterruptedException {
        var reported = "";
        var wayBack = coming.isEmpty() && going.isEmpty() ? "" : "; --cancel reverts the change";
        boolean isWarned = false;
        while (true) {
            var now = api.get("/v1/voters", ClusterVoters.class, PATIENCE);
            // Allow additional voters, because other nodes may join automatically in the meantime.
            boolean isTakenBack =
                    !now.wanted().containsAll(voters) || going.stream().anyMatch(now.wanted()::contains);
            if (isTakenBack)
                throw new Failure(
                        ExitCode.REJECTED,
                        "another request has changed the target voters to " + text(now.wanted()),
                        "check trijet status");
            if (now.areAllSettled()) return;
            var progress = missing(api, coming) + "waiting for these voters: "
                    + now.shards().stream()
                            .filter(shard -> !shard.hasWantedVoters())
                            .map(shard -> shard.brokerName() + ": " + text(shard.wanted()))
                            .collect(Collectors.joining("; "))
                    + "; the change continues even if this command is stopped ...";
            if (!progress.equals(reported)) context.output.report(progress);
            reported = progress;
            // Print the warnings only once, because the numbers in them change while replicas catch up.
            if (!isWarned) for (var why : now.warnings()) context.output.report(why + wayBack);
            isWarned = !now.warnings().isEmpty();
            Thread.sleep(LOOK_MILLIS);
        }
    }

    /// Returns a note on unreachable new nodes, which the operator may have forgotten to start; empty if there are
    /// none.
    private static String missing(HttpApi api, Collection<String> coming) throws Failure, InterruptedException {
        var silent = silent(api, coming);
        return silent.isEmpty() ? "" : text(silent) + " cannot be reached yet: not started? ";
    }

    private static Set<String> silent(HttpApi api, Collection<String> nodes) throws Failure, InterruptedException {
        var silent = new TreeSet<String>();
        for (var shard :
                ReplicationReport.of(api.get("/v1/replication", PATIENCE)).shards())
            for (var replica : shard.replicas())
                if (nodes.contains(replica.node()) && !replica.state().equals("ALIVE")) silent.add(replica.node());
        return silent;
    }

    /// Describes how many node failures the voters tolerate. A `replicationFactor` of 0 means all nodes.
    private static String standing(List<String> voters, int replicationFactor) {
        int each = replicationFactor == 0 ? voters.size() : Math.min(replicationFactor, voters.size());
        int failures = (each - 1) / 2;
        return "; " + (failures == 0 ? "none of them may fail" : "any " + failures + " of them may fail");
    }

    private static String text(Collection<String> nodes) {
        return String.join(", ", nodes);
    }
}
