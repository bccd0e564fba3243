// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.cli;

import io.trijet.api.answer.RecoveryAnswer;
import io.trijet.tools.exit.ExitCode;
import io.trijet.tools.exit.Failure;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `trijet recover`: lets the survivors of a lost majority go on.
@Command(
        name = "recover",
        header = "Go on after a majority of the replicas is lost (mode raft)",
        description = {
            "For each broker name without a majority, the node with the most complete log leads alone, and the others join it as they come back. It shows first which replicas answer and what may be lost.",
            "Switch the lost nodes off first, or keep clients away from them: if they still run, they acknowledge messages that end in diverged/.",
            "Exit code 0: every broker name has a leader, also by an earlier run; 77: refused, or none needs it; 75: try again; 1: one was recovered, and another is still without a leader."
        })
public final class RecoverCommand implements Callable<Integer> {
    private static final Duration PATIENCE = Duration.ofSeconds(35);
    private static final Duration POLL = Duration.ofMillis(100);
    private static final String POSSIBLE = "possible";

    @Mixin
    private NodesContext context = new NodesContext();

    @Option(
            names = "--broker-name",
            paramLabel = "NAME",
            split = ",",
            description = "only these (default: all without a majority)")
    private List<String> brokerNames = List.of();

    @Option(names = "--dry-run", description = "only show what it would do")
    private boolean isDryRun;

    @Option(
            names = "--accept-data-loss",
            description = "also if the lost replicas may have acknowledged messages that no survivor has")
    private boolean acceptsDataLoss;

    @Option(
            names = "--keep",
            paramLabel = "NODE",
            description = "where two recoveries have met: the messages of this node's side go on")
    private Optional<String> keep = Optional.empty();

    /// The HTTP of each node that has answered.
    private final Map<String, String> urls = new TreeMap<>();

    @Override
    public Integer call() throws Failure, InterruptedException {
        var plans = wanted(RecoveryChoice.of(survey()));
        var due = plans.stream().filter(plan -> plan.verdict().equals(POSSIBLE)).toList();
        if (isDryRun) return context.done(plans, RecoveryText.plan(plans));
        context.output.tell(RecoveryText.plan(plans));
        try {
            requireAllowed(plans, due);
        } catch (Failure refusal) {
            if (context.output.isJson()) context.done(plans, "");
            throw refusal;
        }
        var results = new ArrayList<>(plans);
        for (var founder :
                due.stream().map(RecoveryAnswer.RecoveryRow::founder).distinct().toList()) {
            var names = due.stream()
                    .filter(plan -> plan.founder().equals(founder))
                    .map(RecoveryAnswer.RecoveryRow::brokerName)
                    .toList();
            for (var done : carryOut(founder, names).brokerNames())
                results.replaceAll(plan -> plan.brokerName().equals(done.brokerName()) ? done : plan);
        }
        for (var result : results) if (result.verdict().equals("done")) awaitServing(result);
        context.done(results, RecoveryText.result(results));
        return results.stream().allMatch(RecoveryText::hasLeader) ? ExitCode.DONE : ExitCode.NO;
    }

    /// A node that refuses is left out, as long as another one answers.
    private List<RecoveryAnswer> survey() throws Failure, InterruptedException {
        var answers = new ArrayList<RecoveryAnswer>();
        var refusal = Optional.<Failure>empty();
        var asked = context.nodes().answers();
        for (var answer : asked)
            if (answer.replication().isPresent())
                urls.put(answer.node().node(), answer.node().http());
        var known = asked.stream().map(answer -> answer.node().node()).toList();
        if (keep.isPresent() && !known.contains(keep.get()))
            throw new Failure(
                    ExitCode.USAGE,
                    "no node " + keep.get() + " is known here",
                    "those known are " + String.join(", ", known));
        for (var node : keep.map(List::of).orElse(List.copyOf(urls.keySet()))) {
            try {
                answers.add(plan(node));
            } catch (Failure e) {
                refusal = Optional.of(e);
                context.output.tell(node + " was not asked: " + e.getMessage());
            }
        }
        if (!answers.isEmpty()) return answers;
        throw refusal.orElseGet(() -> new Failure(
                ExitCode.UNREACHABLE,
                "no node answers",
                "run this on a node that survived, or name one with --node-urls"));
    }

    private String url(String node) throws Failure {
        var url = urls.get(node);
        if (url != null) return url;
        throw new Failure(
                ExitCode.UNREACHABLE,
                node + " does not answer here",
                "run this on its machine, or name its HTTP with --node-urls");
    }

    private List<RecoveryAnswer.RecoveryRow> wanted(List<RecoveryAnswer.RecoveryRow> all) throws Failure {
        var known = all.stream().map(RecoveryAnswer.RecoveryRow::brokerName).toList();
        for (var name : brokerNames)
            if (!known.contains(name))
                throw new Failure(
                        ExitCode.USAGE,
                        "there is no broker name " + name,
                        "the cluster has " + String.join(", ", known));
        return all.stream()
                .filter(plan -> brokerNames.isEmpty() || brokerNames.contains(plan.brokerName()))
                .toList();
    }

    private RecoveryAnswer plan(String node) throws Failure, InterruptedException {
        try (var api = new HttpApi(url(node))) {
            return api.get("/v1/recovery?keepThisSide=" + keep.isPresent(), RecoveryAnswer.class, PATIENCE);
        }
    }

    private RecoveryAnswer carryOut(String founder, List<String> names) throws Failure, InterruptedException {
        var body = Map.of("brokerNames", names, "acceptDataLoss", acceptsDataLoss, "keepThisSide", keep.isPresent());
        try (var api = new HttpApi(url(founder))) {
            return api.post("/v1/recovery", body, RecoveryAnswer.class, PATIENCE);
        } catch (Failure e) {
            if (e.code() != ExitCode.REFUSED) throw e;
            throw new Failure(
                    e.code(),
                    founder + " is to lead " + names + ", and refuses: " + e.getMessage(),
                    "run this on the machine of " + founder,
                    e);
        }
    }

    /// Nothing is done unless all of it is allowed.
    private void requireAllowed(List<RecoveryAnswer.RecoveryRow> plans, List<RecoveryAnswer.RecoveryRow> due)
            throws Failure {
        for (var plan : due) url(plan.founder());
        if (!acceptsDataLoss && due.stream().anyMatch(RecoveryAnswer.RecoveryRow::mayLose))
            throw new Failure(
                    ExitCode.REFUSED,
                    "nothing was changed: acknowledged messages may be lost",
                    "bring the other nodes back if you can; if not, add --accept-data-loss");
        if (!due.isEmpty()) return;
        var stuck = plans.stream().filter(plan -> !RecoveryText.hasLeader(plan)).findFirst();
        if (stuck.isPresent())
            throw new Failure(
                    ExitCode.REFUSED, "nothing was changed", stuck.get().why());
        if (plans.stream().noneMatch(RecoveryAnswer.RecoveryRow::isRecovering))
            throw new Failure(
                    ExitCode.REFUSED,
                    "nothing was changed: every broker name has a leader, or a majority that answers",
                    "trijet status shows what else may be wrong");
    }

    /// The lead may have moved on to a node that has joined.
    private void awaitServing(RecoveryAnswer.RecoveryRow done) throws Failure, InterruptedException {
        long deadline = System.nanoTime() + PATIENCE.toNanos();
        while (Nodes.replication(url(done.founder()))
                .flatMap(account -> account.group(done.brokerName()))
                .filter(group -> group.leader().isPresent())
                .isEmpty()) {
            if (System.nanoTime() - deadline > 0)
                throw new Failure(
                        ExitCode.TRY_AGAIN,
                        done.brokerName() + " was recovered by " + done.founder() + ", which does not lead it yet",
                        "look at that node's log, and run this again");
            Thread.sleep(POLL);
        }
    }
}
