// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.state;

import java.util.ArrayDeque;

/// The broker state at the log's end and at its safe end, so that changes that are not safe can be rolled
/// back.
///
/// Owned by the shard's lane. States share everything unchanged, so keeping one per change that is not yet safe costs
/// only as much as the changes.
final class StateHistory {
    /// State after the record that ends at `end`.
    private record Version(long end, BrokerState state) {}

    private final ArrayDeque<Version> unsafe = new ArrayDeque<>();
    private Version safe = new Version(0, new BrokerState());
    private long safeEnd;

    BrokerState latest() {
        return unsafe.isEmpty() ? safe.state : unsafe.getLast().state;
    }

    /// That of the highest position that is known to be safe, as far as it was applied.
    BrokerState safe() {
        return safe.state;
    }

    /// Where the last record ends that is in `safe`.
    long end() {
        return safe.end;
    }

    /// The record of this change ends at `end`, above all that was applied before.
    void apply(long end, StateChange change) {
        var version = new Version(end, latest().after(change));
        if (end <= safeEnd) safe = version;
        else unsafe.add(version);
    }

    /// Everything below the position is safe.
    void safe(long position) {
        safeEnd = position;
        while (!unsafe.isEmpty() && unsafe.getFirst().end <= position) safe = unsafe.removeFirst();
    }

    /// Rolls back the changes that are not safe.
    void rewind() {
        unsafe.clear();
    }

    /// Begins again with the state of this position.
    void restart(long position, BrokerState state) {
        unsafe.clear();
        safe = new Version(position, state);
    }
}
