// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.node;

import io.trijet.replication.Replication;
import io.trijet.replication.ReplicationMode;
import io.trijet.replication.log.ReplicationParts;
import java.io.IOException;

/// Creates a shard's replication for the cluster's mode.
@FunctionalInterface
public interface ReplicationOpener {
    Replication open(ReplicationMode mode, ReplicationParts parts) throws IOException;
}
