// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.wire;

import java.nio.charset.StandardCharsets;
import java.util.zip.CRC32C;

/// Four bytes in every message that distinguish one cluster's channel from another's; the handshake carries the full
/// names.
public final class ClusterFingerprint {
    private ClusterFingerprint() {}

    public static int of(String clusterId, String channel) {
        var crc = new CRC32C();
        crc.update(clusterId.getBytes(StandardCharsets.UTF_8));
        crc.update(0);
        crc.update(channel.getBytes(StandardCharsets.UTF_8));
        return (int) crc.getValue();
    }
}
