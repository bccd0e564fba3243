// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage;

import java.nio.charset.StandardCharsets;
import java.util.zip.CRC32C;

/// Identifies a log by cluster and shard. Each log has its own record chain, so records of another cluster or
/// shard never fit.
public record LogIdentity(String clusterId, String shard) {
    public LogIdentity {
        if (clusterId.isEmpty()) throw new IllegalArgumentException("cluster id is empty");
        if (shard.isEmpty()) throw new IllegalArgumentException("the broker name is empty");
    }

    /// Returns the seed of the checksum chain, which the log's first record stores as its predecessor's checksum.
    public int chainSeed() {
        var crc = new CRC32C();
        crc.update((clusterId + "/" + shard).getBytes(StandardCharsets.UTF_8));
        return (int) crc.getValue();
    }

    /// Returns the point at which an empty log begins.
    public LogPoint origin() {
        return new LogPoint(0, 0, chainSeed());
    }
}
