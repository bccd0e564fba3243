// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.message;

import java.time.Instant;
import java.time.ZoneOffset;
import java.util.HexFormat;
import java.util.random.RandomGenerator;

/// Generates unique message ids as clients do (RocketMQ: `MessageClientIDSetter`), for messages without one
/// and for Trijet's own clients. Owned by one lane or thread.
///
/// Upper-case hex of an IP address, 6 random bytes per process, the milliseconds since the first of the month,
/// and a counter.
public final class UniqueIds {
    private static final HexFormat HEX = HexFormat.of().withUpperCase();

    private final String prefix;
    private Instant lastTime = Instant.MIN;
    private String prefixWithTime = "";
    private int counter;

    public UniqueIds(WireHost host, RandomGenerator randomness) {
        prefix = host.toHex() + HEX.toHexDigits((short) randomness.nextInt()) + HEX.toHexDigits(randomness.nextInt());
    }

    public String next(Instant wallTime) {
        if (!wallTime.equals(lastTime)) {
            lastTime = wallTime;
            prefixWithTime = prefix + HEX.toHexDigits((int) millisOfMonth(wallTime));
        }
        return prefixWithTime.concat(HEX.toHexDigits((short) counter++));
    }

    private static long millisOfMonth(Instant wallTime) {
        var firstOfMonth = wallTime.atOffset(ZoneOffset.UTC).toLocalDate().withDayOfMonth(1);
        return wallTime.toEpochMilli()
                - firstOfMonth.atStartOfDay().toInstant(ZoneOffset.UTC).toEpochMilli();
    }
}
