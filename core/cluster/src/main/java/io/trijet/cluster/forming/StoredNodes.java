// SPDX-License-Identifier: Apache-2.0
package io.trijet.cluster.forming;

import io.trijet.cluster.config.NodeConfig;
import io.trijet.cluster.config.NodeList;
import io.trijet.environment.Disk;
import io.trijet.environment.NodeId;
import io.trijet.protocol.HeapBytes;
import java.io.IOException;
import java.util.Set;

/// The node list that this node last received, stored in its data directory for the next start. The cluster's log also
/// has the list, but is read only after the other nodes are connected.
public final class StoredNodes {
    public static final String FILE = "NODES";

    private StoredNodes() {}

    /// Stores the node list. Durable on return.
    public static void write(Disk root, NodeList list) throws IOException {
        root.replace(FILE, HeapBytes.of(list + "\n"));
    }

    /// Reads the stored node list, or returns `AS_FORMED` if the membership never changed.
    public static NodeList read(Disk root) throws IOException {
        if (!root.exists(FILE)) return NodeList.AS_FORMED;
        var text = HeapBytes.text(root.read(FILE));
        try {
            return NodeList.parse(text);
        } catch (IllegalArgumentException e) {
            throw new IOException("file " + FILE + " is corrupt: " + e.getMessage(), e);
        }
    }

    /// Applies the stored node list to `config`, overriding the configured members. Without a stored list, checks
    /// the configured members against `initialMembers`.
    public static void applyTo(NodeConfig config, Disk root, Set<NodeId> initialMembers) throws IOException {
        var list = read(root);
        if (list.isAsFormed()) {
            InitialMembers.check(initialMembers, config.memberIds());
            return;
        }
        if (!list.isPresent(config.self()))
            throw new IOException(
                    "node " + config.self() + " was removed from the cluster: to add it again, use an empty"
                            + " data directory and run 'trijet node add'");
        config.nodes().update(list);
    }
}
