// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.takeover;

import io.trijet.protocol.body.ClientConnection;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;

/// The connected consumers of a group, what they read, and how many messages each broker still has for them.
record ConsumerInventory(
        String group,
        List<ClientConnection> clients,
        SortedSet<String> topics,
        boolean isOrderly,
        boolean broadcasts,
        SortedMap<String, Long> lag,
        double readsPerSecond) {
    long totalLag() {
        return lag.values().stream().mapToLong(Long::longValue).sum();
    }
}
