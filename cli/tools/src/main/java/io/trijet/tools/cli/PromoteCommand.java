// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.cli;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.trijet.api.answer.ChangeAnswers.Promotion;
import io.trijet.api.answer.LabAnswers.LabPromotion;
import io.trijet.tools.exit.ExitCode;
import io.trijet.tools.exit.Failure;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `trijet promote`: sent through the lab, which remembers the leader, or to the node itself.
@Command(
        name = "promote",
        header = "Make a node the leader (modes async and sync)",
        description = "Makes NODE the leader. In mode sync, fails with exit code 77 if acknowledged"
                + " messages would be lost, unless --accept-data-loss is given."
                + " In mode async, messages that only the old leader has are lost without that option.")
public final class PromoteCommand implements Callable<Integer> {
    private static final Duration TIMEOUT = Duration.ofSeconds(45);

    @Mixin
    private CommandContext context = new CommandContext();

    @Parameters(paramLabel = "NODE", description = "for example n1")
    private String node = "";

    @Option(
            names = {"--broker-name", "--group"},
            paramLabel = "NAME",
            description = "the broker name (default: the only one)")
    private Optional<String> brokerName = Optional.empty();

    @Option(
            names = "--accept-data-loss",
            description = "promote even if acknowledged messages are lost, and report how many")
    private boolean acceptDataLoss;

    /// Result of the promotion.
    record Outcome(
            String node, @JsonProperty("group") String brokerName, long term, long lostBytes, long lostMessages) {
        static Outcome of(String node, String brokerName, Promotion account) {
            return new Outcome(node, brokerName, account.term(), account.lostBytes(), account.lostMessages());
        }

        String toText() {
            return node + " is the leader of " + brokerName + " in term " + term + "; " + loss() + "\n";
        }

        private String loss() {
            if (lostBytes < 0 || lostMessages < 0)
                return "the loss of acknowledged messages is unknown: trijet verify counts it";
            if (lostBytes == 0 && lostMessages == 0) return "nothing was lost";
            return "lost: " + lostMessages + " messages, " + lostBytes + " bytes";
        }
    }

    @Override
    public Integer call() throws Failure, InterruptedException {
        var nodes = context.nodes();
        var seen = nodes.status().requireShard(brokerName);
        var name = seen.brokerName();
        if (acceptDataLoss) warn(seen);
        var outcome = Outcome.of(node, name, promote(nodes, name));
        context.output.print(outcome, outcome::toText);
        if (outcome.lostMessages() != 0)
            context.output.report("consumers are now rewound if their offsets may count lost messages, short jobs"
                    + " possibly in every run. Once all have run, set validate-offsets-for = 0s to end that early");
        return ExitCode.DONE;
    }

    private Promotion promote(Nodes nodes, String name) throws Failure, InterruptedException {
        var lab = nodes.lab();
        if (lab.isPresent()) {
            try (var api = context.cluster().lab()) {
                var body = Map.of("node", node, "acceptDataLoss", acceptDataLoss);
                return api.post("/v1/groups/" + name + "/promote", body, LabPromotion.class, TIMEOUT)
                        .outcome()
                        .orElse(new Promotion(0, 0, 0));
            }
        }
        var known = nodes.all(lab).stream()
                .filter(candidate -> candidate.node().equals(node))
                .findFirst()
                .orElseThrow(() -> new Failure(
                        ExitCode.UNREACHABLE,
                        "no node named " + node + " is responding",
                        "specify its HTTP URL with --node-urls"));
        try (var api = new HttpApi(known.http())) {
            var body = Map.of("group", name, "acceptDataLoss", acceptDataLoss);
            return api.post("/v1/promote", body, Promotion.class, TIMEOUT);
        }
    }

    /// Warns, before the promotion, how far the node is behind the furthest position that any node has reported.
    private void warn(ClusterStatus.Shard seen) {
        long own = seen.replicas().stream()
                .filter(replica -> replica.node().equals(node))
                .mapToLong(ClusterStatus.Replica::end)
                .findFirst()
                .orElse(0);
        long furthest = seen.replicas().stream()
                .mapToLong(ClusterStatus.Replica::end)
                .max()
                .orElse(own);
        context.output.report(node + " has the log up to " + own + ", and the furthest known position is " + furthest
                + ": up to " + (furthest - own) + " bytes may be lost");
    }
}
