// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.apply;

import java.util.OptionalLong;

/// The number of messages that a change affects, and the total. Pure. An empty number is unknown, and makes any sum
/// unknown.
record MessageCount(OptionalLong affected, OptionalLong stored) {
    static final MessageCount NONE = of(0, 0);
    static final MessageCount UNKNOWN = new MessageCount(OptionalLong.empty(), OptionalLong.empty());

    static MessageCount of(long affected, long stored) {
        return new MessageCount(OptionalLong.of(affected), OptionalLong.of(stored));
    }

    static MessageCount someOf(long stored) {
        return stored == 0 ? NONE : new MessageCount(OptionalLong.empty(), OptionalLong.of(stored));
    }

    MessageCount plus(MessageCount other) {
        return new MessageCount(sum(affected, other.affected), sum(stored, other.stored));
    }

    private static OptionalLong sum(OptionalLong one, OptionalLong other) {
        return one.isPresent() && other.isPresent()
                ? OptionalLong.of(one.getAsLong() + other.getAsLong())
                : OptionalLong.empty();
    }

    boolean isZero() {
        return affected.equals(OptionalLong.of(0));
    }

    /// Formats the count as an estimate, prefixed with "about".
    String roughly() {
        return affected.isPresent() && stored.orElse(1) > 0 ? "about " + this : toString();
    }

    @Override
    public String toString() {
        var part = affected.isPresent() ? Long.toString(affected.getAsLong()) : "an unknown number";
        return part + " of its " + (stored.isPresent() ? stored.getAsLong() + " " : "") + "messages";
    }
}
