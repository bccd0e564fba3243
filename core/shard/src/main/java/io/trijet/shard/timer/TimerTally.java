// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.timer;

import io.trijet.environment.MemoryAccount;
import io.trijet.protocol.name.Names;
import io.trijet.storage.PersistentMap;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongSupplier;

/// The number and size of a shard's pending timers: in total, by destination topic and, for retries, by original topic.
///
/// Owned by the shard's lane, and exact as of the timer index's position on every replica. An empty result means "not
/// known": the timers are being counted, one is corrupt, or they have more destinations than fit into memory. The total
/// needs no memory. Timers for a deleted topic do not count, because they are never delivered.
public final class TimerTally {
    /// The heap size of a map entry, excluding the characters of its names.
    private static final int ENTRY_HEAP_BYTES = 192;

    /// A number of messages, and the bytes that they take in the log.
    public record Amount(long count, long bytes) {
        public static final Amount NONE = new Amount(0, 0);

        public Amount plus(Amount other) {
            return new Amount(count + other.count, bytes + other.bytes);
        }

        Amount negated() {
            return new Amount(-count, -bytes);
        }
    }

    /// The topic to which a delayed message will be delivered. For a retry, `origin` is the topic that the message
    /// was first sent to; otherwise it is empty.
    public record Destination(String topic, String origin) implements Comparable<Destination> {
        @Override
        public int compareTo(Destination other) {
            int byTopic = topic.compareTo(other.topic);
            return byTopic != 0 ? byTopic : origin.compareTo(other.origin);
        }

        long heapBytes() {
            return ENTRY_HEAP_BYTES + topic.length() + 2L * origin.length();
        }
    }

    /// The counts and sizes of pending delayed messages by destination at one moment. Immutable and thread-safe.
    public record Snapshot(PersistentMap<Destination, Amount> amounts, boolean isKnown) {
        /// Returns the amount of delayed messages for a topic; for a retry topic, all pending retries of its
        /// group.
        public Optional<Amount> to(String topic) {
            if (!isKnown) return Optional.empty();
            return Optional.of(of(topic).values().stream().reduce(Amount.NONE, Amount::plus));
        }

        /// Returns a group's pending retries by original topic, which is an empty string if a message names
        /// none.
        public Optional<SortedMap<String, Amount>> retries(String group) {
            if (!isKnown) return Optional.empty();
            var byOrigin = new TreeMap<String, Amount>();
            of(Names.retryTopic(group)).forEach((destination, amount) -> byOrigin.put(destination.origin, amount));
            return Optional.of(byOrigin);
        }

        private SortedMap<Destination, Amount> of(String topic) {
            return amounts.subMap(new Destination(topic, ""), new Destination(topic + '\0', ""));
        }
    }

    private final MemoryAccount memory;
    private final LongSupplier maxHeapBytes;
    private PersistentMap<Destination, Amount> amounts = PersistentMap.empty();
    private Amount total = Amount.NONE;
    private long largestBytes;
    /// True once the counting scan has visited every timer.
    private boolean isVisited;

    private int unreadableCount;
    /// The number of pending timers at the moment when the per-topic counts outgrew their memory limit and were
    /// discarded; 0 if that has not happened.
    private long overflowCount;

    public TimerTally(MemoryAccount memory, LongSupplier maxHeapBytes) {
        this.memory = memory;
        this.maxHeapBytes = maxHeapBytes;
    }

    /// Returns whether both the total and the per-topic counts are known.
    public boolean isKnown() {
        return total().isPresent() && overflowCount == 0;
    }

    public Optional<Amount> total() {
        return isVisited && unreadableCount == 0 ? Optional.of(total) : Optional.empty();
    }

    /// Returns the number of timers missing from `counted` because their messages are corrupt; empty while counting
    /// is in progress.
    public OptionalInt uncounted() {
        return isVisited ? OptionalInt.of(unreadableCount) : OptionalInt.empty();
    }

    /// Returns the total so far, which is a lower bound while the timers are being counted.
    public Amount counted() {
        return total;
    }

    /// Returns an upper bound on the size of any counted message.
    public long largestBytes() {
        return largestBytes;
    }

    public Snapshot snapshot() {
        return new Snapshot(amounts, isKnown());
    }

    // ---- Counting. If a method returns false, the caller must recount.

    /// Resets the tally for a recount.
    public void clear() {
        dropDestinations();
        total = Amount.NONE;
        largestBytes = 0;
        overflowCount = 0;
        isVisited = false;
    }

    /// Marks the count as complete: every pending timer has been added.
    public void complete() {
        completeExcept(0);
    }

    /// Marks the count as complete, except for `count` timers whose messages are corrupt.
    public void completeExcept(int count) {
        isVisited = true;
        unreadableCount = count;
    }

    public void add(Destination destination, long bytes) {
        largestBytes = Math.max(largestBytes, bytes);
        change(destination, new Amount(1, bytes));
        if (memory.heldBytes() <= maxHeapBytes.getAsLong()) return;
        overflowCount = total.count;
        dropDestinations();
    }

    /// Subtracts a timer from the counts. Returns false if the caller must recount all timers. That happens if this
    /// timer was never added, or if the per-topic counts were discarded for lack of memory and may now fit again.
    public boolean remove(Destination destination, long bytes) {
        if (overflowCount == 0 && !amounts.containsKey(destination)) return false;
        change(destination, new Amount(1, bytes).negated());
        return overflowCount == 0 || total.count > overflowCount / 2;
    }

    /// Removes the timers for a topic. Returns false if a recount is needed, because the per-topic counts were
    /// discarded.
    public boolean removeAll(String topic) {
        snapshot().of(topic).forEach((destination, amount) -> change(destination, amount.negated()));
        return overflowCount == 0;
    }

    private void change(Destination destination, Amount by) {
        total = total.plus(by);
        if (total.count == 0) largestBytes = 0;
        if (overflowCount > 0) return;
        int before = amounts.size();
        var sum = amounts.getOrDefault(destination, Amount.NONE).plus(by);
        amounts = sum.count == 0 ? amounts.without(destination) : amounts.with(destination, sum);
        if (amounts.size() != before) memory.reserve((amounts.size() - before) * destination.heapBytes());
    }

    private void dropDestinations() {
        amounts = PersistentMap.empty();
        memory.set(0);
    }
}
