// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.state;

import io.trijet.environment.Tunable;
import io.trijet.environment.Tuning;
import java.lang.foreign.MemorySegment;
import java.util.ArrayDeque;

/// The broker state at the log's end and at its safe end, so that uncommitted changes can be rolled back.
///
/// Owned by the shard's lane. States share everything unchanged, but each holds its own paths through the trees. So
/// when many changes are uncommitted, the states after those that only record consumers' progress are skipped. Such a
/// change enters the committed state with a later state, or when the indexer passes its record.
final class StateHistory {
    /// The memory limit for the states that are retained, one per uncommitted record. Above it, intermediate states
    /// that only reflect consumer progress are discarded.
    private static final Tunable MAX_BYTES = new Tunable("StateHistory.MAX_BYTES", 1 << 20, 1);

    /// The estimated fixed heap cost of retaining the state after one record. The total cost is this plus
    /// `RECORD_FACTOR` times the record's size.
    private static final int VERSION_BYTES = 1536;

    private static final int RECORD_FACTOR = 4;

    /// State after the record that ends at `end`.
    private record Version(long end, BrokerState state, long bytes, boolean maySkip) {}

    private final ArrayDeque<Version> unsafe = new ArrayDeque<>();
    private final int maxBytes;
    private Version safe = new Version(0, new BrokerState(), 0, false);
    private long safeEnd;
    private long unsafeBytes;

    StateHistory(Tuning tuning) {
        maxBytes = tuning.get(MAX_BYTES);
    }

    BrokerState latest() {
        return unsafe.isEmpty() ? safe.state : unsafe.getLast().state;
    }

    /// Returns the latest state that is both applied and known to be committed.
    BrokerState safe() {
        return safe.state;
    }

    /// Returns the end position of the last record in the committed state.
    long end() {
        return safe.end;
    }

    /// Applies a change whose record ends at `end`, which must be above all previously applied records.
    void apply(long end, StateChange change, long recordBytes) {
        var version = new Version(
                end, latest().after(change), VERSION_BYTES + RECORD_FACTOR * recordBytes, isProgress(change));
        if (end <= safeEnd) {
            safe = version;
            return;
        }
        if (unsafeBytes > maxBytes && unsafe.getLast().maySkip) unsafeBytes -= unsafe.removeLast().bytes;
        unsafe.add(version);
        unsafeBytes += version.bytes;
    }

    /// Returns true for the changes that running clients cause without end. These include the times at which they
    /// last used a secret, on which no authentication depends.
    private static boolean isProgress(StateChange change) {
        if (change instanceof StateChange.Dropped dropped)
            return dropped.cause().map(StateHistory::isProgress).orElse(true);
        return change instanceof StateChange.Popped
                || change instanceof StateChange.Acknowledged
                || change instanceof StateChange.InvisibleUntil
                || change instanceof StateChange.OffsetsCommitted
                || change instanceof StateChange.GroupStarted
                || change instanceof StateChange.QueueBegan
                || change instanceof StateChange.FilterPassed
                || change instanceof StateChange.QueuesLocked
                || change instanceof StateChange.QueuesUnlocked
                || change instanceof StateChange.LockClockSet
                || change instanceof StateChange.SecretsUsed;
    }

    /// Brings the committed state up to date with a committed record. Usually there is nothing to do, because the
    /// state after that record was retained when the record was first applied. If that state was discarded to save
    /// memory, applies the record again. Must be called for each committed record, in order.
    void passed(long end, MemorySegment payload) {
        if (end > safe.end) safe = new Version(end, safe.state.after(StateChangeCodec.decode(payload)), 0, false);
    }

    /// Marks all changes below `position` as committed.
    void safe(long position) {
        safeEnd = position;
        while (!unsafe.isEmpty() && unsafe.getFirst().end <= position) {
            safe = unsafe.removeFirst();
            unsafeBytes -= safe.bytes;
        }
    }

    /// Rolls back the uncommitted changes.
    void rewind() {
        unsafe.clear();
        unsafeBytes = 0;
    }

    /// Resets the history to `state`, the committed state at `position`.
    void restart(long position, BrokerState state) {
        rewind();
        safe = new Version(position, state, 0, false);
    }
}
