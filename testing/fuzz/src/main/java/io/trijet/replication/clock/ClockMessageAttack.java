// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.clock;

import io.trijet.fuzz.input.FuzzTarget;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.List;
import java.util.OptionalLong;

/// Fuzzes the clock messages between members. A decoded message must survive an encode and decode round trip unchanged.
public final class ClockMessageAttack implements FuzzTarget {
    @Override
    public void attack(byte[] input) {
        var message = ClockMessage.decode(MemorySegment.ofArray(input));
        if (message.isEmpty()) return;
        var again = ClockMessage.decode(message.get().encode());
        if (!again.equals(message)) throw new AssertionError("read " + message + ", then " + again);
    }

    @Override
    public List<byte[]> seeds() {
        return List.of(
                new ClockMessage(true, 5, 1_700_000_000_000L, OptionalLong.of(5))
                        .encode()
                        .toArray(ValueLayout.JAVA_BYTE),
                new ClockMessage(false, -5, 0, OptionalLong.empty()).encode().toArray(ValueLayout.JAVA_BYTE));
    }
}
