// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.day;

import java.util.List;
import java.util.Optional;

/// The output of `trijet upgrade -o json`. A node that does not respond has an empty version. Immutable.
record UpgradeProgress(int featureLevel, List<NodeVersion> nodes) {
    record NodeVersion(String node, String version) {}

    /// Returns the nodes' versions, each once.
    List<String> versions() {
        return nodes.stream().map(NodeVersion::version).distinct().sorted().toList();
    }

    /// Describes the nodes, unless all run the expected version.
    Optional<String> mismatch(String expected) {
        if (versions().equals(List.of(expected))) return Optional.empty();
        var found = nodes.stream()
                .map(one -> one.node() + (one.version().isEmpty() ? " does not respond" : " runs " + one.version()))
                .toList();
        return Optional.of("all nodes should run version " + expected + ", but found " + found);
    }
}
