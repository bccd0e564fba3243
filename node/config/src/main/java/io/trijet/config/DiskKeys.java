// SPDX-License-Identifier: Apache-2.0
package io.trijet.config;

import io.trijet.environment.DiskPurpose;
import io.trijet.protocol.text.Units;
import java.util.List;

/// Keys for the thresholds of a disk that fills.
public final class DiskKeys {
    private static final long MAX_RESERVE_BYTES = 1L << 40;

    static final Key<Integer> DELETE_PERCENT = new Key<>(
            "disk-delete-percent",
            "85",
            "disk usage from which messages may be deleted before their retention ends; set it equally on all nodes",
            DiskKeys::percent);
    static final Key<Integer> REJECT_PERCENT = new Key<>(
            "disk-reject-percent",
            "95",
            "disk usage from which sends are rejected; set it equally on all nodes",
            DiskKeys::percent);
    public static final Key<Long> RESERVE = new Key<>(
            "disk-reserve",
            "1MiB",
            "free space that messages and replication leave for checkpoints, indexes and other files; at least 1MiB",
            DiskKeys::reserve);

    private DiskKeys() {}

    static List<Key<?>> all() {
        return List.of(DELETE_PERCENT, REJECT_PERCENT, RESERVE);
    }

    private static int percent(String text) {
        if (!text.strip().matches("[1-9][0-9]?|100"))
            throw new IllegalArgumentException("expected a whole number from 1 to 100");
        return Integer.parseInt(text.strip());
    }

    private static long reserve(String text) {
        long bytes = Units.bytes(text);
        if (bytes < DiskPurpose.DEFAULT_RESERVE_BYTES || bytes > MAX_RESERVE_BYTES)
            throw new IllegalArgumentException("expected 1MiB to 1TiB");
        return bytes;
    }
}
