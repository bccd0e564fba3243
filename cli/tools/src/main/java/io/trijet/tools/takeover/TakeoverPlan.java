// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.takeover;

import io.trijet.tools.exit.Failure;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// The plan for taking over an old cluster: its brokers, and the assessment of everything that they have.
public record TakeoverPlan(List<Broker> brokers, List<Finding> findings) {
    /// One old broker.
    public record Broker(
            String broker, String address, String version, int topics, int groups, double sendsPerSecond) {}

    public TakeoverPlan {
        brokers = List.copyOf(brokers);
        findings = List.copyOf(findings);
    }

    /// Builds the plan by querying both clusters; changes nothing. `own` is empty if the Trijet cluster is not
    /// running yet.
    public static TakeoverPlan of(InventoryReader reader, Optional<RemoteCluster> own) throws Failure {
        var old = reader.read();
        var brokers = old.brokers().stream()
                .map(broker -> new Broker(
                        broker.name(),
                        broker.address().toString(),
                        broker.version(),
                        broker.topics().size(),
                        broker.groups().size(),
                        broker.sendsPerSecond()))
                .toList();
        var here = own.isPresent() ? own.get().ownSettings() : Map.<String, String>of();
        var settings = CarriedSettings.between(reader.settings(), here).stream()
                .map(one -> new Finding(Finding.Verdict.DIFFERS, "setting", one.name(), one.why()));
        return new TakeoverPlan(
                brokers,
                Stream.concat(TakeoverRules.assess(old).stream(), settings)
                        .sorted(Comparator.comparing(Finding::verdict))
                        .toList());
    }
}
