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

    /// Whether it decides about any of these actions on the resource for a client at `host`.
    boolean matches(Resource wanted, Set<Action> anyOf, String host) {
        return resource.matches(wanted)
                && actions.stream().anyMatch(action -> action == Action.ALL || anyOf.contains(action))
                && (sources.isEmpty() || sources.stream().anyMatch(range -> range.contains(host)));
    }

    /// As RocketMQ's tools write it.
    public String decision() {
        return isAllowed ? "Allow" : "Deny";
    }
}
