// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.access;

import java.util.List;
import java.util.Set;

/// Allows or denies actions on resources (RocketMQ: `PolicyEntry`). Without `sources` it applies to every source
/// address.
public record PolicyEntry(
        ResourcePattern resource, List<Action> actions, List<AddressRange> sources, boolean isAllowed) {
    public PolicyEntry {
        actions = List.copyOf(actions);
        sources = List.copyOf(sources);
    }

    /// Returns whether this entry applies to any of the actions on the resource, for a client at `host`.
    boolean matches(Resource wanted, Set<Action> anyOf, String host) {
        return resource.matches(wanted)
                && actions.stream().anyMatch(action -> action == Action.ALL || anyOf.contains(action))
                && (sources.isEmpty() || sources.stream().anyMatch(range -> range.contains(host)));
    }

    /// Returns `Allow` or `Deny`, as RocketMQ's tools spell the decision.
    public String decision() {
        return isAllowed ? "Allow" : "Deny";
    }
}
