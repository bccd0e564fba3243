// SPDX-License-Identifier: Apache-2.0
package io.trijet.environment;

/// An internal size that has no configuration key: an initial capacity, or the size of a batch, step, cache or queue.
///
/// The code must be correct with every value from `min` to `standard`, even if nodes differ. A size that is part of a
/// data format or protocol is therefore not tunable. `name` consists of the declaring class and the constant,
/// such as `Segments.MAX_OPEN`.
public record Tunable(String name, int standard, int min) {
    public Tunable {
        assert min >= 0 && min < standard : name + " ranges from " + min + " to " + standard;
    }
}
