// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.environment.NodeId;
import java.util.Optional;

/// The identity of one cluster in a run. Its nodes are named `letter` plus a number. Two clusters may share a
/// `clusterId`, as real ones with identical configurations do.
record ClusterSite(char letter, String clusterId, Optional<SharedArchive> archive) {
    NodeId node(int number) {
        return new NodeId(letter + Integer.toString(number));
    }
}
