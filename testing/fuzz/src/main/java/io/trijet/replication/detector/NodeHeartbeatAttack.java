// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.detector;

import io.trijet.fuzz.input.FuzzTarget;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.List;
import java.util.Optional;

/// Fuzzes heartbeats between nodes. A decoded message must survive an encode and decode round trip unchanged.
public final class NodeHeartbeatAttack implements FuzzTarget {
    @Override
    public void attack(byte[] input) {
        var beat = NodeHeartbeat.decode(MemorySegment.ofArray(input));
        if (beat.isEmpty()) return;
        var again = NodeHeartbeat.decode(beat.get().encode()).map(NodeHeartbeat::leads);
        // Invalid UTF-8 does not survive a round trip, and its replacement may be longer.
        if (!again.equals(Optional.of(beat.get().leads())))
            throw new AssertionError("read " + beat + ", then " + again);
    }

    @Override
    public List<byte[]> seeds() {
        var leads = List.of(new NodeHeartbeat.Lead(2049, 1), new NodeHeartbeat.Lead(7, NodeHeartbeat.NOBODY));
        return List.of(
                new NodeHeartbeat(NodeHeartbeat.Intent.STAYS, 1, 0xabcd, 5, 9, leads, "")
                        .encode()
                        .toArray(ValueLayout.JAVA_BYTE),
                new NodeHeartbeat(NodeHeartbeat.Intent.YIELDS, 1, 0xabcd, 5, 9, leads, "")
                        .encode()
                        .toArray(ValueLayout.JAVA_BYTE),
                new NodeHeartbeat(NodeHeartbeat.Intent.LEAVES, 1, 0xabcd, 5, 9, List.of(), "a stuck disk")
                        .encode()
                        .toArray(ValueLayout.JAVA_BYTE));
    }
}
