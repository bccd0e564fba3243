// SPDX-License-Identifier: Apache-2.0
package io.trijet.controller.member;

import io.trijet.cluster.config.NodeList;
import io.trijet.cluster.config.NodeList.Role;
import io.trijet.environment.NodeId;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/// Decides when the replicas of a node that is down are rebuilt on other nodes. Pure.
///
/// Only one node is repaired at a time: if a second one is also down, the network is the likelier cause, and copying
/// would load what is left of it. A repair also needs a node that does not have the replicas yet.
final class RepairRule {
    private RepairRule() {}

    /// Returns the node list for the next repair, or empty if none is due. A repair either restores a node that has
    /// come back, or replaces one that has been down for `afterNanos`. Returning nodes are skipped if `isAllowed`
    /// rejects the change. `silentNanos` gives a node's downtime, or 0 if it is alive.
    static Optional<NodeList> next(
            NodeList list, ToLongFunction<NodeId> silentNanos, long afterNanos, Predicate<NodeList> isAllowed) {
        return list.with(Role.AWAY).stream()
                .filter(node -> silentNanos.applyAsLong(node) == 0)
                .map(node -> list.with(node, Role.VOTER))
                .filter(isAllowed)
                .findFirst()
                .or(() -> repaired(list, silentNanos, afterNanos));
    }

    /// Returns the node list that replaces a voter that an operator has declared lost, if any. This needs no
    /// waiting period, and applies even if several nodes are lost.
    static Optional<NodeList> withoutLost(NodeList list, Predicate<NodeId> isLost) {
        var voters = list.with(Role.VOTER);
        int copies = list.placement().replicationFactor();
        if (copies == 0 || voters.size() <= copies) return Optional.empty();
        return voters.stream().filter(isLost).findFirst().map(node -> list.with(node, Role.AWAY));
    }

    private static Optional<NodeList> repaired(NodeList list, ToLongFunction<NodeId> silentNanos, long afterNanos) {
        var voters = list.with(Role.VOTER);
        var silent = voters.stream()
                .filter(node -> silentNanos.applyAsLong(node) > 0)
                .toList();
        int copies = list.placement().replicationFactor();
        boolean isRepairable = copies > 0 && voters.size() > copies && silent.size() == 1;
        return isRepairable && silentNanos.applyAsLong(silent.getFirst()) >= afterNanos
                ? Optional.of(list.with(silent.getFirst(), Role.AWAY))
                : Optional.empty();
    }
}
