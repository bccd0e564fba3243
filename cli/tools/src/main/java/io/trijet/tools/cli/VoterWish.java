// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.cli;

import io.trijet.api.answer.ClusterVoters;
import io.trijet.api.answer.NodeAccount;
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

/// Common part of the commands that change which nodes a cluster has: says what will be, asks for it, and follows
/// it until it is so for every broker name. Who is to go leaves once nobody needs its vote.
final class VoterWish {
    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final long LOOK_MILLIS = 500;
    private static final int USUAL_COPIES = 3;

    @Mixin
    private NodesContext context = new NodesContext();

    @Option(names = "--dry-run", description = "says which nodes would vote, or why not, and changes nothing")
    private boolean isDry;

    @Option(
            names = "--cancel",
            description = "takes the same command back while it is under way, or what was added afterwards")
    private boolean isCancelled;

    @Option(
            names = "--linger",
            paramLabel = "TIME",
            defaultValue = "35s",
            converter = UnitOptions.TimeOrSeconds.class,
            description = "how long nodes that leave forward requests of clients with old routes (default:"
                    + " ${DEFAULT-VALUE})")
    private Duration linger = Duration.ofSeconds(35);

    /// `changed` is false after a dry run.
    record Outcome(boolean changed, List<String> voters) {}

    /// From now on each broker name but the first is kept on so many nodes; 0: on all.
    int keep(int copies) throws Failure, InterruptedException {
        if (isCancelled)
            throw new Failure(ExitCode.USAGE, "--cancel does not go with copies", "give the number that was before");
        try (var api = leader()) {
            var before = api.get("/v1/voters", ClusterVoters.class, PATIENCE);
            api.post("/v1/voters", Map.of("nodes", before.wanted(), "copies", copies, "dryRun", isDry), PATIENCE);
            if (isDry)
                return context.done(
                        new Outcome(false, before.wanted()), "each broker name would be kept on " + nodes(copies));
            follow(api, before.wanted(), List.of(), List.of());
            var kept = new StringBuilder("each broker name is kept on " + nodes(copies));
            for (var group :
                    api.get("/v1/voters", ClusterVoters.class, PATIENCE).groups())
                kept.append("\ngroup ").append(group.group()).append(": ").append(text(group.voters()));
            return context.done(new Outcome(true, before.wanted()), kept.toString());
        }
    }

    /// These nodes are in these racks.
    int place(Map<String, String> racks) throws Failure, InterruptedException {
        if (isCancelled) throw new Failure(ExitCode.USAGE, "--cancel does not go with racks", "give those of before");
        try (var api = leader()) {
            var before = api.get("/v1/voters", ClusterVoters.class, PATIENCE);
            requireThere(before, racks.keySet());
            api.post("/v1/voters", Map.of("nodes", before.wanted(), "racks", racks, "dryRun", isDry), PATIENCE);
            if (!isDry) follow(api, before.wanted(), List.of(), List.of());
            var told = new StringBuilder(isDry ? "these are the racks as they are:" : "these are the racks:");
            for (var place :
                    api.get("/v1/voters", ClusterVoters.class, PATIENCE).racks())
                told.append("\n").append(place.node()).append(": ").append(place.rack());
            return context.done(new Outcome(!isDry, before.wanted()), told.toString());
        }
    }

    private static String nodes(int copies) {
        return copies == 0 ? "all nodes" : copies + " nodes, and the first on all";
    }

    private HttpApi leader() throws Failure, InterruptedException {
        return context.nodes()
                .toLeader(account -> 2)
                .orElseThrow(
                        () -> new Failure(ExitCode.UNREACHABLE, "no node answers", "name the cluster with --cluster"));
    }

    /// The nodes `coming` belong to the cluster from now on and vote, those in `going` do no more. `copies` as in
    /// `keep`, if the operator chose.
    int change(Collection<String> coming, Collection<String> going, OptionalInt copies)
            throws Failure, InterruptedException {
        var nodes = new ArrayList<NewNode>();
        for (var one : coming) nodes.add(NewNode.parse(one));
        var names = nodes.stream().map(NewNode::name).toList();
        return isCancelled ? change(going, names, List.of(), OptionalInt.empty()) : change(names, going, nodes, copies);
    }

    private int change(Collection<String> coming, Collection<String> going, List<NewNode> added, OptionalInt chosen)
            throws Failure, InterruptedException {
        NodeActions.requireLinger(linger);
        try (var api = leader()) {
            var before = api.get("/v1/voters", ClusterVoters.class, PATIENCE);
            requireKnown(before, added);
            requireThere(before, going);
            var wanted = new TreeSet<>(before.wanted());
            wanted.removeAll(going);
            wanted.addAll(coming);
            var voters = List.copyOf(wanted);
            int copies = chosen.orElse(usualCopies(before, voters.size()));
            var addresses = NewNode.addresses(added);
            var wish =
                    Map.of("nodes", voters, "coming", addresses, "leaving", going, "copies", copies, "dryRun", isDry);
            var outlook = standing(voters, copies) + (coming.size() > going.size() ? sharing(voters, copies) : "");
            api.post("/v1/voters", wish, PATIENCE);
            if (isDry) return context.done(new Outcome(false, voters), "these would vote: " + text(voters) + outlook);
            follow(api, voters, coming, going);
            if (!going.isEmpty()) dismiss(api, going);
            var left = going.isEmpty() ? "" : "\n" + text(going) + " left the cluster: stop it for good";
            return context.done(new Outcome(true, voters), "these vote now: " + text(voters) + outlook + left);
        }
    }

    /// A cluster that grows beyond three nodes stays at three copies. One that has more already was meant to stand more
    /// failures.
    private static int usualCopies(ClusterVoters before, int voters) {
        boolean outgrows = before.wanted().size() <= USUAL_COPIES && voters > USUAL_COPIES;
        return before.copies() == 0 && outgrows ? USUAL_COPIES : before.copies();
    }

    private static String sharing(List<String> voters, int copies) {
        if (copies == 0 || copies >= voters.size()) return "";
        return "\neach broker name is kept on " + nodes(copies) + " (trijet node copies)"
                + "\nunless add-broker-names-after is 0s the cluster gets a broker name for each node: let clients"
                + " through to their ports, each 100 above the one before (group-ports)";
    }

    /// A node that has left forwards nothing, and clients ask for routes every 30 s.
    private void dismiss(HttpApi api, Collection<String> going) throws Failure, InterruptedException {
        if (!silent(api, going).containsAll(going)) {
            context.output.tell(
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
                        "there is no node '" + one.name() + "' yet, only " + text(known.members()),
                        "say where the other members reach it, for example " + one.name() + "@10.0.0.4:10912");
    }

    private static void requireThere(ClusterVoters known, Collection<String> removed) throws Failure {
        for (var one : removed)
            if (!known.members().contains(one))
                throw new Failure(
                        ExitCode.USAGE, "there is no node '" + one + "'", "there are " + text(known.members()));
    }

    /// Each group changes by itself: who stops looking stops nothing.
    private void follow(HttpApi api, List<String> voters, Collection<String> coming, Collection<String> going)
            throws Failure, InterruptedException {
        var told = "";
        var wayBack = coming.isEmpty() && going.isEmpty() ? "" : "; --cancel takes this back";
        boolean isWarned = false;
        while (true) {
            var now = api.get("/v1/voters", ClusterVoters.class, PATIENCE);
            // Others may join by themselves meanwhile.
            boolean isTakenBack =
                    !now.wanted().containsAll(voters) || going.stream().anyMatch(now.wanted()::contains);
            if (isTakenBack)
                throw new Failure(
                        ExitCode.REFUSED,
                        "somebody else wants " + text(now.wanted()) + " to vote now",
                        "look at trijet status");
            if (now.areAllSettled()) return;
            var progress = missing(api, coming) + "waiting until these vote: "
                    + now.groups().stream()
                            .filter(group -> !group.hasWantedVoters())
                            .map(group -> group.group() + ": " + text(group.wanted()))
                            .collect(Collectors.joining("; "))
                    + "; it goes on without this command ...";
            if (!progress.equals(told)) context.output.tell(progress);
            told = progress;
            // Their figures change while the copy goes on.
            if (!isWarned) for (var why : now.warnings()) context.output.tell(why + wayBack);
            isWarned = !now.warnings().isEmpty();
            Thread.sleep(LOOK_MILLIS);
        }
    }

    /// New nodes without a connection, which an operator may have forgotten to start.
    private static String missing(HttpApi api, Collection<String> coming) throws Failure, InterruptedException {
        var silent = silent(api, coming);
        return silent.isEmpty() ? "" : text(silent) + " cannot be reached yet: is it started? ";
    }

    private static Set<String> silent(HttpApi api, Collection<String> nodes) throws Failure, InterruptedException {
        var silent = new TreeSet<String>();
        for (var group : NodeAccount.of(api.get("/v1/replication", PATIENCE)).groups())
            for (var replica : group.replicas())
                if (nodes.contains(replica.node()) && !replica.state().equals("ALIVE")) silent.add(replica.node());
        return silent;
    }

    /// `copies`: how many keep each broker name; 0 if all do.
    private static String standing(List<String> voters, int copies) {
        int each = copies == 0 ? voters.size() : Math.min(copies, voters.size());
        int failures = (each - 1) / 2;
        return "; " + (failures == 0 ? "none of them may fail" : "any " + failures + " of them may fail");
    }

    private static String text(Collection<String> nodes) {
        return String.join(", ", nodes);
    }
}
