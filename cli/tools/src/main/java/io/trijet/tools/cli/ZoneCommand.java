// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.cli;

import io.trijet.tools.exit.ExitCode;
import io.trijet.tools.exit.Failure;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `trijet zone`: relaxes and enforces `ack-zones = 2` on every node that answers.
@Command(
        name = "zone",
        header = "Go on with one zone while the other is dark, and go back to two",
        description =
                "For clusters with ack-zones = 2. Each node keeps its own switch, so repeat the command for nodes that were down.")
public final class ZoneCommand {
    private static final Duration PATIENCE = Duration.ofSeconds(35);

    /// `missed`: why each of the other nodes has not changed.
    record Outcome(boolean relaxed, List<String> changed, Map<String, String> missed) {
        String toText() {
            var text = new StringBuilder(String.join(", ", changed)
                    + (relaxed
                            ? ": one zone is enough for an acknowledgement, until 'trijet zone enforce'"
                            : ": an acknowledgement needs two zones"));
            missed.forEach((node, why) -> text.append("\n" + node + " is unchanged: " + why));
            return text.toString();
        }
    }

    @Command(
            description = {
                "Lets leaders acknowledge messages that only their own zone has. If that zone is lost too, so are they.",
                "Exit code 0: every node that answers is relaxed."
            })
    int relax(@Mixin NodesContext context) throws Failure, InterruptedException {
        var answers = context.nodes().answers();
        var outcome = change(answers, true);
        context.done(outcome, outcome.toText());
        return outcome.changed.size()
                        == answers.stream()
                                .filter(answer -> answer.replication().isPresent())
                                .count()
                ? ExitCode.DONE
                : ExitCode.NO;
    }

    @Command(
            description = {
                "Has leaders wait for two zones again. Refused while a broker name has no replicas in sync in two zones.",
                "Exit code 0: every node enforces it; 1: some may still be relaxed."
            })
    int enforce(
            @Mixin NodesContext context,
            @Option(names = "--force", description = "also if sends then fail") boolean force)
            throws Failure, InterruptedException {
        var answers = context.nodes().answers();
        var status = ClusterStatus.of("", answers);
        var lacking = status.zones().inOneZone();
        if (!force && !lacking.isEmpty())
            throw new Failure(
                    ExitCode.TRY_AGAIN,
                    "sends to " + String.join(", ", lacking) + " would fail: no second zone is in sync",
                    "wait until trijet status shows that, or add --force");
        var outcome = change(answers, false);
        status.unasked().forEach(node -> outcome.missed.put(node, "it was not found: name all nodes with --node-urls"));
        context.done(outcome, outcome.toText());
        return outcome.missed.isEmpty() ? ExitCode.DONE : ExitCode.NO;
    }

    private static Outcome change(List<ClusterStatus.Answer> answers, boolean isRelaxed)
            throws Failure, InterruptedException {
        var outcome = new Outcome(isRelaxed, new ArrayList<>(), new TreeMap<>());
        var refusal = Optional.<Failure>empty();
        for (var answer : answers) {
            var node = answer.node();
            if (answer.replication().isEmpty()) {
                outcome.missed.put(node.node(), "it does not answer");
                continue;
            }
            try (var api = new HttpApi(node.http())) {
                api.post(isRelaxed ? "/v1/zones/relax" : "/v1/zones/enforce", Map.of(), PATIENCE);
                outcome.changed.add(node.node());
            } catch (Failure e) {
                refusal = Optional.of(e);
                outcome.missed.put(node.node(), String.valueOf(e.getMessage()));
            }
        }
        if (!outcome.changed.isEmpty()) return outcome;
        throw refusal.orElseGet(
                () -> new Failure(ExitCode.UNREACHABLE, "no node answers", "trijet status shows which are asked"));
    }
}
