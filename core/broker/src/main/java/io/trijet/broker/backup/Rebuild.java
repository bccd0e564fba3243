// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.backup;

import io.trijet.broker.node.NodeDirectory;
import io.trijet.cluster.config.NodeConfig;
import io.trijet.environment.Disk;
import io.trijet.replication.mode.ReplicationFactory;
import io.trijet.storage.DataDirectory;
import java.io.IOException;

/// Marks a new data directory as part of an empty cluster that replaces a lost one, whose offsets consumers may still
/// hold. `root` is the data directory of the node that `config` describes.
public record Rebuild(NodeConfig config, Disk root) implements NodeDirectory.Contents {
    @Override
    public void write() throws IOException {
        for (int number = 0; number < config.shards().size(); number++)
            ReplicationFactory.beginRebuilt(DataDirectory.shard(root, number).directory("replication"));
    }
}
