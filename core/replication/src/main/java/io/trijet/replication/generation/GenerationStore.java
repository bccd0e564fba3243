// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.generation;

import io.trijet.consensus.Generation;
import io.trijet.environment.Clock;
import io.trijet.environment.Disk;
import io.trijet.environment.DiskPurpose;
import io.trijet.replication.wire.BigEndianReader;
import io.trijet.replication.wire.BigEndianWriter;
import io.trijet.replication.wire.GenerationState;
import io.trijet.replication.wire.MalformedMemberMessageException;
import io.trijet.storage.DuplicatedValue;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.time.Duration;
import java.util.OptionalLong;

/// Persists this member's generation, and the period during which consumers are checked. Owned by the shard's lane.
///
/// A shard that was never recovered has no such file. A check period that a restart interrupts starts over.
///
/// ```
///  generation file:  version 1, founded here 1, `GenerationState`
/// ```
public final class GenerationStore {
    /// How long the broker keeps checking consumer offsets after a forced recovery, which may have discarded
    /// messages that consumers had read. The period starts once all voters have rejoined. It gives clients that
    /// were partitioned together with a voter time to reconnect.
    public static final long CHECK_NANOS = Duration.ofMinutes(15).toNanos();

    /// The tolerance for network delay when members compare timers. After a forced recovery, each member checks
    /// consumer offsets for a limited time, and reports how much of it is left. A member extends its own timer only
    /// if a reported one is longer by more than this.
    private static final long SLACK_NANOS = Duration.ofMinutes(1).toNanos();

    private static final String FILE = "generation";
    private static final int VERSION = 1;

    private final Disk disk;
    private final Clock clock;
    private final DuplicatedValue file;
    private GenerationState stored = GenerationState.FIRST;
    private boolean isFounder;
    private long checkUntilNanos;

    public GenerationStore(Disk memory, Clock clock) throws IOException {
        disk = memory;
        this.clock = clock;
        file = DuplicatedValue.open(memory, FILE);
        if (file.value().isPresent()) read(file.value().get());
        checkUntilNanos = clock.nanos() + CHECK_NANOS;
    }

    private void read(byte[] bytes) throws IOException {
        try {
            var from = new BigEndianReader(MemorySegment.ofArray(bytes));
            int version = from.getByte();
            if (version != VERSION)
                throw new IOException("the generation file has version " + version + ", expected " + VERSION);
            isFounder = from.getFlag("founded here");
            stored = GenerationState.read(from);
        } catch (MalformedMemberMessageException e) {
            throw new IOException("the generation file is damaged: " + e.getMessage(), e);
        }
    }

    public Generation generation() {
        return stored.generation();
    }

    /// Returns true if the latest forced recovery continued from this data directory's log.
    public boolean isFounder() {
        return isFounder;
    }

    public boolean isRestored() {
        return stored.isRestored();
    }

    /// Returns the log position from which a forced recovery may have discarded messages that consumers had already
    /// read. Present only during the period after a recovery in which the broker checks consumer offsets.
    public OptionalLong checkedFrom() {
        return stored.checkNanos() > 0 ? OptionalLong.of(stored.checkFrom()) : OptionalLong.empty();
    }

    /// Returns the state that is sent to the other members.
    public GenerationState state() {
        return new GenerationState(generation(), isRestored(), stored.checkFrom(), checkNanos());
    }

    private long checkNanos() {
        return stored.checkNanos() > 0 ? Math.max(0, checkUntilNanos - clock.nanos()) : 0;
    }

    /// Returns false while the disk is too full to write the `generation` file.
    public boolean hasRoom() throws IOException {
        return disk.hasRoom(file.value().isPresent() ? DiskPurpose.OVERWRITE : DiskPurpose.METADATA, 0);
    }

    /// Stores the generation (log history) that a new forced recovery has started. Durable on return.
    ///
    /// - `foundsIt`: true if this member performed the recovery.
    /// - `checkFrom`: the log position from which consumers may have read discarded messages; if present, the
    ///   period of consumer offset checks restarts.
    public void enter(Generation newer, boolean foundsIt, OptionalLong checkFrom) throws IOException {
        isFounder = foundsIt;
        var next = new GenerationState(newer, false, stored.checkFrom(), stored.checkNanos());
        save(checkFrom.isPresent() ? checking(next, checkFrom.getAsLong(), CHECK_NANOS) : next);
    }

    /// Merges the progress that another member has reported for the same forced recovery.
    public void learn(GenerationState reported) throws IOException {
        var next = new GenerationState(
                generation(), isRestored() || reported.isRestored(), stored.checkFrom(), stored.checkNanos());
        long nanos = Math.min(reported.checkNanos(), CHECK_NANOS);
        boolean isNews =
                nanos > checkNanos() + SLACK_NANOS || (checkNanos() > 0 && reported.checkFrom() < next.checkFrom());
        save(isNews && nanos > 0 ? checking(next, reported.checkFrom(), Math.max(nanos, checkNanos())) : next);
    }

    private GenerationState checking(GenerationState state, long from, long nanos) {
        checkUntilNanos = clock.nanos() + nanos;
        long lowest = state.checkNanos() > 0 ? Math.min(from, state.checkFrom()) : from;
        return new GenerationState(state.generation(), state.isRestored(), lowest, CHECK_NANOS);
    }

    /// Updates the progress of a forced recovery, and the period in which consumers are checked for stale offsets.
    /// Called with every heartbeat. `isComplete` is true if all desired members are voters.
    public void tick(boolean isComplete) throws IOException {
        if (!isRestored()) checkUntilNanos = clock.nanos() + CHECK_NANOS;
        long checking = checkNanos() > 0 ? CHECK_NANOS : 0;
        save(new GenerationState(generation(), isRestored() || isComplete, stored.checkFrom(), checking));
    }

    private void save(GenerationState next) throws IOException {
        if (next.equals(stored)) return;
        var to = new BigEndianWriter(2 + GenerationState.MAX_BYTES)
                .putByte(VERSION)
                .putByte(isFounder ? 1 : 0);
        next.write(to);
        file.write(to.written().toArray(ValueLayout.JAVA_BYTE));
        stored = next;
    }
}
