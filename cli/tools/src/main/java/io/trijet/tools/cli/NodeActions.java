// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.cli;

import io.trijet.tools.exit.ExitCode;
import io.trijet.tools.exit.Failure;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `trijet node add`, `remove` and `replace` change which nodes vote, `drain` makes one ready to be stopped, and
/// `confirm-clock` says that its clock is right.
@Command(
        name = "node",
        header = "Add, remove, replace and drain nodes",
        description = "What can be asked of single nodes.")
public final class NodeActions {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final int MAX_LINGER = 120;
    private static final String LINGER = "how long it waits at most until clients, which poll their routes every 30 s,"
            + " have turned to others (0 to 120; default: 35)";

    private static final String NEW = "for example mq4@10.0.0.4:10912 mq5@10.0.0.5:10912";
    private static final String COPIES = "how many nodes keep each broker name: 3, 5, 7 or all; of 3 one may fail, of 5"
            + " two (default: 3 for a cluster of up to three nodes, else as it is)";
    private static final String ANY = "for example mq4 mq5; they may be dead";
    private static final String OWN = "for example n1 (default: the node of this machine, if it has one only)";

    /// Result of draining: the broker names that the node led before, and the node that leads
    /// each now (empty: nobody yet).
    record Outcome(String node, boolean drained, List<Moved> led) {}

    record Moved(String group, String leader) {}

    record Confirmed(String node, boolean confirmed) {}

    @Command(
            description = {
                "Makes NODE ready to be stopped: it hands over what it leads and waits until clients have turned to"
                        + " the",
                "others (mode raft), finishes what it was asked, and takes nothing new until it is started again."
            })
    int drain(
            @Mixin NodesContext context,
            @Option(names = "--linger", paramLabel = "SECONDS", defaultValue = "35", description = LINGER) int linger,
            @Parameters(paramLabel = "NODE", arity = "0..1", description = OWN) Optional<String> named)
            throws Failure, InterruptedException {
        requireLinger(linger);
        var nodes = context.nodes();
        var node = named.isPresent() ? named.get() : OwnNode.among(nodes.all(nodes.lab()));
        var led = nodes.status().groups().stream()
                .filter(group -> group.leader().equals(node))
                .map(ClusterStatus.Group::group)
                .toList();
        context.output.tell(
                "draining " + node + ": it transfers its leads to nodes that can take them, and clients have " + linger
                        + " s to turn to the others ...");
        try (var api = nodes.api(node)) {
            api.post("/v1/drain", Map.of("lingerMillis", linger * 1_000), PATIENCE.plusSeconds(linger));
        }
        var moved = nodes.status().groups().stream()
                .filter(group -> led.contains(group.group()))
                .map(group -> new Moved(group.group(), group.leader().equals(node) ? "" : group.leader()))
                .toList();
        var text = new StringBuilder(node + " is drained: stop it now; started again it serves again");
        for (var one : moved)
            text.append("\ngroup " + one.group())
                    .append(one.leader().isEmpty() ? ": nobody leads yet" : ": " + one.leader() + " leads");
        return context.done(new Outcome(node, true, moved), text.toString());
    }

    @Command(
            description = {
                "Takes these nodes into the running cluster (mode raft), each named with the address at which the others",
                "reach it. Start them first: then a disk that is too small is refused. They take their share of the",
                "messages, and the cluster gets broker names for them to lead."
            })
    int add(
            @Mixin VoterWish wish,
            @Option(names = "--copies", paramLabel = "COPIES", description = COPIES) Optional<String> copies,
            @Parameters(paramLabel = "NODE@HOST:PORT", arity = "1..*", description = NEW) List<String> named)
            throws Failure, InterruptedException {
        return wish.change(
                named, List.of(), copies.isPresent() ? OptionalInt.of(copyCount(copies.get())) : OptionalInt.empty());
    }

    @Command(
            description = {
                "Takes these nodes out of the cluster (mode raft): they vote no more, no message waits for them, and they lead",
                "nothing. Then they can be stopped for good."
            })
    int remove(
            @Mixin VoterWish wish,
            @Parameters(paramLabel = "NODE", arity = "1..*", description = ANY) List<String> named)
            throws Failure, InterruptedException {
        return wish.change(List.of(), named, OptionalInt.empty());
    }

    @Command(description = "Takes one node into the cluster instead of another, in one step (mode raft).")
    int replace(
            @Mixin VoterWish wish,
            @Parameters(paramLabel = "NODE", description = "the one to go, for example mq2; it may be dead") String old,
            @Option(
                            names = "--with",
                            required = true,
                            paramLabel = "NODE@HOST:PORT",
                            description = "the one to come, for example mq4@10.0.0.4:10912")
                    String successor)
            throws Failure, InterruptedException {
        return wish.change(List.of(successor), List.of(old), OptionalInt.empty());
    }

    @Command(
            description = {
                "Keeps each broker name on COPIES of the nodes (3, 5 or 7; mode raft) instead of all, so that more nodes",
                "give more room. The first broker name, which also has the topics and users, stays on all. 'all' takes it back."
            })
    int copies(@Mixin VoterWish wish, @Parameters(paramLabel = "COPIES", description = "3, 5, 7 or all") String copies)
            throws Failure, InterruptedException {
        return wish.keep(copyCount(copies));
    }

    private static int copyCount(String copies) throws Failure {
        if (copies.equals("all")) return 0;
        if (!copies.matches("[357]"))
            throw new Failure(ExitCode.USAGE, "COPIES is '" + copies + "'", "give 3, 5, 7 or all");
        return Integer.parseInt(copies);
    }

    @Command(
            description = {
                "Says which machines fail together: copies of a broker name that is not on all nodes ('node copies') are kept",
                "in different racks, as far as there are any."
            })
    int rack(
            @Mixin VoterWish wish,
            @Parameters(paramLabel = "NODE=RACK", arity = "1..*", description = "for example mq1=eu-1a mq2=eu-1b")
                    Map<String, String> racks)
            throws Failure, InterruptedException {
        return wish.place(racks);
    }

    @Command(
            name = "confirm-clock",
            description = {
                "Says that the wall clock of NODE is right. A node that has nobody to compare its clock with does not"
                        + " know",
                "whether time has passed or the clock was set ahead, and deletes messages so much later until then."
                        + " Refused",
                "if the clock differs from those of most other nodes."
            })
    int confirmClock(
            @Mixin NodesContext context, @Parameters(paramLabel = "NODE", description = "for example n1") String node)
            throws Failure, InterruptedException {
        try (var api = context.nodes().api(node)) {
            api.post("/v1/clock/confirm", Map.of(), PATIENCE);
        }
        return context.done(new Confirmed(node, true), "the clock of " + node + " counts as right");
    }

    static void requireLinger(int seconds) throws Failure {
        if (seconds < 0 || seconds > MAX_LINGER)
            throw new Failure(ExitCode.USAGE, "--linger is " + seconds, "give seconds from 0 to " + MAX_LINGER);
    }
}
