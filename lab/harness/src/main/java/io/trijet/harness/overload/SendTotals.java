// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.overload;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/// What became of the sends of one step.
///
/// `offered`: passed to the official client, or written by the lean one. `dropped`: due, but never offered.
/// `acknowledgedBySecond`: acknowledgements within the timeout, by the second of the step in which they arrived.
/// `timedOut`: without an outcome within the timeout, including `acknowledgedLate` and `busyLate`. `slowestMillis`:
/// among the sends that ended. `storage`: empty if the topic could not be read back.
record SendTotals(
        long offered,
        long dropped,
        List<Long> acknowledgedBySecond,
        long busy,
        long timedOut,
        long acknowledgedLate,
        long busyLate,
        Map<String, Long> failures,
        Optional<Double> slowestMillis,
        Optional<Storage> storage) {
    /// The result of reading the topic back. `stored` counts the messages found, `timedOut` those found although
    /// their send timed out, and `lost` the acknowledged messages not found.
    record Storage(long stored, long timedOut, long lost) {}

    double acknowledgedPerSecond() {
        return acknowledgedBySecond.stream().mapToLong(count -> count).average().orElseThrow();
    }

    long failed() {
        return failures.values().stream().mapToLong(count -> count).sum();
    }
}
