// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.chaos.scenario;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.trijet.harness.cluster.ClusterMode;
import io.trijet.harness.fault.FaultKind;
import io.trijet.harness.machine.Prerequisite;
import io.trijet.harness.trial.Step;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A named sequence of steps. `expected` is what it should show besides the mode's guarantees, and `modes` are the
/// modes it applies to. `mayMiss`: faults may cancel each other, as random ones do, so it is enough if one of them has
/// an effect.
public record Scenario(String name, String expected, Set<ClusterMode> modes, List<Step> steps, boolean mayMiss) {
    /// Returns `-`. This field exists only for compatibility with programs that read version 0.1.0's `chaos --list
    /// -o json`.
    @JsonProperty("rows")
    String rows() {
        return "-";
    }

    public Set<FaultKind> faults() {
        return faults(steps).collect(Collectors.toSet());
    }

    private static Stream<FaultKind> faults(List<Step> steps) {
        return steps.stream().flatMap(step -> switch (step) {
            case Step.Inject inject -> Stream.of(inject.kind());
            case Step.Repeat repeat -> faults(repeat.steps());
            case Step.Hold _,
                    Step.Endure _,
                    Step.CreateTopic _,
                    Step.Promote _,
                    Step.Recover _,
                    Step.Heal _,
                    Step.Settle _,
                    Step.Roll _ -> Stream.empty();
        });
    }

    /// Returns whether the scenario injects a network fault between nodes.
    public boolean breaksLinks() {
        return faults().stream().anyMatch(FaultKind::isNetworkFault);
    }

    public Set<Prerequisite> needs() {
        return faults().stream().flatMap(kind -> kind.need().stream()).collect(Collectors.toSet());
    }

    /// Describes the prerequisites that this machine lacks; empty if it has them all.
    public String missing() {
        return needs().stream()
                .filter(need -> !need.isMet())
                .map(Prerequisite::text)
                .sorted()
                .collect(Collectors.joining(" and "));
    }
}
