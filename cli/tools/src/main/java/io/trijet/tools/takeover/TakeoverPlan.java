// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.takeover;

import io.trijet.tools.exit.Failure;
import java.util.List;

/// What taking over an old cluster means: its brokers, and what becomes of all that they have.
public record TakeoverPlan(List<Broker> brokers, List<Finding> findings) {
    /// One old broker.
    public record Broker(
            String broker, String address, String version, int topics, int groups, double sendsPerSecond) {}

    public TakeoverPlan {
        brokers = List.copyOf(brokers);
        findings = List.copyOf(findings);
    }

    /// Asks the old cluster; changes nothing.
    public static TakeoverPlan of(InventoryReader reader) throws Failure {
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
        return new TakeoverPlan(brokers, TakeoverRules.judge(old));
    }
}
