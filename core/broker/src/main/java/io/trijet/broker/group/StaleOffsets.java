// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.group;

import io.trijet.environment.Address;
import io.trijet.environment.MemoryAccount;
import io.trijet.environment.Meter;
import io.trijet.protocol.name.Names;
import io.trijet.replication.Replication;
import io.trijet.shard.BrokerMetric;
import io.trijet.shard.state.StateMachine;
import io.trijet.storage.index.ConsumeQueues;
import io.trijet.storage.index.QueueKey;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.LinkedHashMap;
import java.util.OptionalLong;

/// Detects consumers whose queue offsets may count messages lost in a forced recovery. Owned by the shard's lane.
///
/// The queues continue where the surviving log ends, so such a consumer would skip the new messages below its offset.
/// An offset does not reveal which messages it counts. So while `RecoveryStatus.checkedFrom` is present, an offset is
/// trusted only if it is not above the queue's end at that position, the group's committed offset, or what this node
/// has returned on the same connection. Forgetting the last of these makes a consumer repeat messages, never skip one.
public final class StaleOffsets {
    static final int MAX_READERS = 100_000;
    /// So many are remembered whatever the memory budget says.
    private static final int ASSURED_READERS = 10_000;

    private static final long READER_BYTES = 112;
    /// Left for clients that register.
    private static final long HEADROOM_BYTES = 4 << 20;

    /// A consumer of one queue, by the address of its connection.
    public record Reader(Address client, String group, QueueKey queue) {}

    private final Replication replication;
    private final ConsumeQueues queues;
    private final StateMachine machine;
    private final Meter meter;
    private final MemoryAccount memory;

    /// The least recently served first.
    private final LinkedHashMap<Reader, Long> given = new LinkedHashMap<>();

    private long generationId;

    public StaleOffsets(
            Replication replication, ConsumeQueues queues, StateMachine machine, Meter meter, MemoryAccount memory) {
        this.memory = memory;
        this.replication = replication;
        this.queues = queues;
        this.machine = machine;
        this.meter = meter;
    }

    /// False except for some time after a forced recovery. Tools may read at any offset.
    public boolean areSought(String group) {
        var recovery = replication.recovery();
        if (recovery.checkedFrom().isEmpty() || recovery.generation().id() != generationId) forgetAll();
        generationId = recovery.generation().id();
        return recovery.checkedFrom().isPresent() && !group.equals(Names.TOOLS_GROUP);
    }

    /// Where the reader has to go on instead of `queueOffset`; empty if that is believed.
    public OptionalLong correction(Reader reader, long queueOffset) {
        if (!areSought(reader.group)) return OptionalLong.empty();
        var committed = machine.offset(reader.group, reader.queue);
        if (queueOffset <= Math.max(committed.orElse(0), given.getOrDefault(reader, 0L))) return OptionalLong.empty();
        long forked =
                firstFrom(reader.queue, replication.recovery().checkedFrom().orElseThrow());
        if (queueOffset <= forked) return OptionalLong.empty();
        meter.add(BrokerMetric.OFFSETS_DISTRUSTED, 1);
        // A client that is moved drops what it has pulled and not consumed.
        return OptionalLong.of(Math.max(committed.orElse(forked), queues.minOffset(reader.queue)));
    }

    /// Records that the reader, whose offset was trusted, was given `nextOffset` to continue at.
    public void gave(Reader reader, long nextOffset) {
        given.putLast(reader, Math.max(nextOffset, given.getOrDefault(reader, 0L)));
        if (given.size() > (memory.hasRoom(HEADROOM_BYTES) ? MAX_READERS : ASSURED_READERS)) given.pollFirstEntry();
        memory.set(READER_BYTES * given.size());
    }

    private void forgetAll() {
        if (given.isEmpty()) return;
        given.clear();
        memory.set(0);
    }

    /// The first offset whose record may lie at or above the position.
    private long firstFrom(QueueKey queue, long position) {
        long low = queues.minOffset(queue);
        long high = queues.maxOffset(queue);
        try {
            while (low < high) {
                long middle = (low + high) >>> 1;
                if (queues.get(queue, middle)
                        .filter(entry -> entry.record() < position)
                        .isPresent()) low = middle + 1;
                else high = middle;
            }
        } catch (IOException e) {
            throw new UncheckedIOException("consume queue " + queue, e);
        }
        return low;
    }
}
