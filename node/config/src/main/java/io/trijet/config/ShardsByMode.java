// SPDX-License-Identifier: Apache-2.0
package io.trijet.config;

import io.trijet.replication.ReplicationMode;
import java.util.List;

/// The default shards of a cluster.
final class ShardsByMode {
    static final String TEXT = "broker-a, in raft broker-a,broker-b,broker-c";

    private ShardsByMode() {}

    static List<String> of(ReplicationMode mode) {
        return switch (mode) {
            case SINGLE, ASYNC, SYNC -> List.of("broker-a");
            case RAFT -> List.of("broker-a", "broker-b", "broker-c");
        };
    }
}
