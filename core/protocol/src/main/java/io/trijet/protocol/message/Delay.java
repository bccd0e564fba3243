// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.message;

import java.util.Optional;

/// The delivery delay that a producer requests for a message (RocketMQ: `HookUtils.handleScheduleMessage`).
///
/// A delay level takes precedence over a time; among the times, the order of precedence is `TIMER_DELAY_SEC`,
/// `TIMER_DELAY_MS`, `TIMER_DELIVER_MS`.
public sealed interface Delay {
    Delay NONE = new None();

    /// Immediate delivery.
    record None() implements Delay {}

    /// Delivery after the time that the broker has configured for this delay level, which is at least 1.
    record Level(int number) implements Delay {}

    /// Delivery at a time that is in the future by the broker's clock.
    record Until(long dueMillis) implements Delay {}

    /// An invalid delay, with the reason.
    record Illegal(String reason) implements Delay {}

    /// Reads the delay from a message's properties. `nowMillis` is the broker's current time.
    static Delay of(MessageProperties properties, long nowMillis) {
        try {
            long level = number(properties, PropertyNames.DELAY_LEVEL).orElse(0L);
            if (level > 0) return new Level((int) Math.min(level, Integer.MAX_VALUE));
            var due = dueMillis(properties, nowMillis);
            return due.isPresent() && due.get() > nowMillis ? new Until(due.get()) : NONE;
        } catch (ArithmeticException e) {
            return new Illegal("the delay is too long");
        } catch (NumberFormatException e) {
            return new Illegal("the delay is not a number: " + e.getMessage());
        }
    }

    private static Optional<Long> dueMillis(MessageProperties properties, long nowMillis) {
        var seconds = number(properties, PropertyNames.TIMER_DELAY_SECONDS);
        if (seconds.isPresent()) return Optional.of(Math.addExact(nowMillis, Math.multiplyExact(seconds.get(), 1000L)));
        var millis = number(properties, PropertyNames.TIMER_DELAY_MILLIS);
        if (millis.isPresent()) return Optional.of(Math.addExact(nowMillis, millis.get()));
        return number(properties, PropertyNames.TIMER_DELIVER_MILLIS);
    }

    private static Optional<Long> number(MessageProperties properties, String name) {
        return properties.get(name).map(Long::parseLong);
    }
}
