// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.environment.NodeId;
import java.util.Optional;

/// What sets one cluster of a run apart from the others. The names of its nodes are `letter` and a number; two
/// clusters may have one `clusterId`, as real ones with equal configurations do.
record ClusterSite(char letter, String clusterId, Optional<SharedArchive> archive) {
    NodeId node(int number) {
        return new NodeId(letter + Integer.toString(number));
    }
}
