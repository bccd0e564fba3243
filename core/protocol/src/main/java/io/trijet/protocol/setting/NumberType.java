// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.setting;

import java.util.List;
import java.util.Optional;

/// A whole number from `min` to `max`.
record NumberType(int min, int max) implements AttributeType<Integer> {
    static NumberType from(int min) {
        return new NumberType(min, Integer.MAX_VALUE);
    }

    @Override
    public Input input() {
        return new Input.WholeNumber(List.of(format(min), format(min + 1)));
    }

    @Override
    public String expected() {
        return "a number from " + (max == Integer.MAX_VALUE ? Integer.toString(min) : range());
    }

    @Override
    public Integer parse(String text) {
        return Integer.valueOf(text);
    }

    @Override
    public String format(Integer value) {
        return value.toString();
    }

    @Override
    public Optional<Integer> read(String text) {
        return AttributeType.super.read(text).filter(this::isInRange);
    }

    @Override
    public boolean isInRange(Integer value) {
        return value >= min && value <= max;
    }

    @Override
    public String range() {
        return max == Integer.MAX_VALUE ? min + " or more" : min + " to " + max;
    }

    @Override
    public Integer decode(String stored, Integer fallback) {
        return AttributeType.super.read(stored).orElse(fallback);
    }

    /// Accepts no plus sign, and no more digits than `max` has.
    @Override
    public boolean accepts(String stored) {
        return stored.matches((min < 0 ? "-?" : "") + "[0-9]{1," + format(max).length() + "}")
                && read(stored).isPresent();
    }
}
