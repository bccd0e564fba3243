// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.pull;

import io.trijet.cluster.config.BrokerLimits;
import io.trijet.cluster.config.Limit;
import io.trijet.environment.Connection;
import io.trijet.environment.MemoryAccount;
import io.trijet.environment.MemoryBudget;
import io.trijet.environment.MemoryHolder;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeSet;

/// Long polls: requests for messages that wait until a message arrives, their deadline passes or their connection
/// closes. `K` is what they wait on: a queue for pulls, a group's topic for pops.
///
/// Owned by the shard's lane. Bounded in number, in number per connection, in bytes and by the node's memory budget; a
/// request over a limit is rejected, and its client retries later. Every operation costs O(log n) per pull it touches
/// and never scans all pulls.
public final class WaitingPulls<K, P> {
    /// The estimated heap size of a `Waiting` and its entry in the deadline set.
    private static final int ENTRY_BYTES = 88;
    /// The estimated heap size of the map entry for one key or connection.
    private static final int KEY_BYTES = 48;

    /// The limits on concurrently waiting pulls. `bytes` applies to the sum of their declared sizes.
    public record Limits(int count, int perConnection, long bytes) {
        public Limits {
            if (count < 1 || perConnection < 1 || bytes < 1) {
                throw new IllegalArgumentException(
                        "limits must be positive: " + count + ", " + perConnection + ", " + bytes);
            }
        }

        public static Limits of(BrokerLimits limits) {
            return new Limits(
                    limits.count(Limit.MAX_WAITING_PULLS),
                    limits.count(Limit.MAX_WAITING_PULLS_PER_CONNECTION),
                    limits.get(Limit.MAX_WAITING_PULL_BYTES));
        }
    }

    /// A waiting request. It is a node in two circular lists, those of its key and of its connection, each in
    /// arrival order. Sets would take twice the memory.
    public static final class Waiting<K, P> {
        private final K place;
        private final Connection connection;
        private final long deadlineNanos;
        private final int bytes;
        private final P pull;
        private long number;
        private Waiting<K, P> previousAtPlace = this;
        private Waiting<K, P> nextAtPlace = this;
        private Waiting<K, P> previousOfConnection = this;
        private Waiting<K, P> nextOfConnection = this;

        public Waiting(K place, Connection connection, long deadlineNanos, int bytes, P pull) {
            this.place = place;
            this.connection = connection;
            this.deadlineNanos = deadlineNanos;
            this.bytes = bytes + ENTRY_BYTES;
            this.pull = pull;
        }

        public K place() {
            return place;
        }

        public P pull() {
            return pull;
        }

        private int compareDeadline(Waiting<K, P> other) {
            // Compare by difference: the clock's origin is arbitrary, so its values may overflow.
            int byDeadline = Long.signum(deadlineNanos - other.deadlineNanos);
            return byDeadline != 0 ? byDeadline : Long.compare(number, other.number);
        }

        private void link(Waiting<K, P> firstAtPlace, Waiting<K, P> firstOfConnection) {
            nextAtPlace = firstAtPlace;
            previousAtPlace = firstAtPlace.previousAtPlace;
            previousAtPlace.nextAtPlace = this;
            nextAtPlace.previousAtPlace = this;
            nextOfConnection = firstOfConnection;
            previousOfConnection = firstOfConnection.previousOfConnection;
            previousOfConnection.nextOfConnection = this;
            nextOfConnection.previousOfConnection = this;
        }

        private void unlink() {
            previousAtPlace.nextAtPlace = nextAtPlace;
            nextAtPlace.previousAtPlace = previousAtPlace;
            previousOfConnection.nextOfConnection = nextOfConnection;
            nextOfConnection.previousOfConnection = previousOfConnection;
        }
    }

    /// The circular list of the requests of one key or connection; never empty.
    private static final class Ring<K, P> {
        private Waiting<K, P> first;
        private int count;

        Ring(Waiting<K, P> first) {
            this.first = first;
        }

        /// Accounts for the removal of a request, and returns true if the list is now empty.
        boolean remove(Waiting<K, P> waiting, Waiting<K, P> next) {
            if (first.number == waiting.number) first = next;
            return --count == 0;
        }
    }

    private final Limits limits;
    private final MemoryAccount memory;
    private final TreeSet<Waiting<K, P>> byDeadline = new TreeSet<>(Waiting::compareDeadline);
    private final Map<K, Ring<K, P>> byPlace = new HashMap<>();
    private final Map<Connection, Ring<K, P>> byConnection = new HashMap<>();
    private long bytes;
    private long parkedSoFar;

    public WaitingPulls(Limits limits, MemoryBudget budget) {
        this.limits = limits;
        memory = budget.open(MemoryHolder.WAITING_POLLS);
    }

    /// Adds a waiting request. If that would exceed a limit, returns the reason and adds nothing.
    public Optional<String> park(Waiting<K, P> waiting) {
        var rejection = rejection(waiting);
        if (rejection.isPresent()) return rejection;
        waiting.number = parkedSoFar++;
        var atPlace = byPlace.computeIfAbsent(waiting.place, _ -> new Ring<>(waiting));
        var ofConnection = byConnection.computeIfAbsent(waiting.connection, _ -> new Ring<>(waiting));
        waiting.link(atPlace.first, ofConnection.first);
        atPlace.count++;
        ofConnection.count++;
        byDeadline.add(waiting);
        account(waiting.bytes);
        return Optional.empty();
    }

    private Optional<String> rejection(Waiting<K, P> waiting) {
        var ofConnection = byConnection.get(waiting.connection);
        if (byDeadline.size() >= limits.count) return above(Limit.MAX_WAITING_PULLS, limits.count);
        if (ofConnection != null && ofConnection.count >= limits.perConnection)
            return above(Limit.MAX_WAITING_PULLS_PER_CONNECTION, limits.perConnection);
        if (bytes + waiting.bytes > limits.bytes) return above(Limit.MAX_WAITING_PULL_BYTES, limits.bytes);
        return memory.hasRoom(waiting.bytes) ? Optional.empty() : Optional.of(memory.reject());
    }

    private static Optional<String> above(Limit limit, long value) {
        return Optional.of("too many pulls are waiting on this node: " + limit.key() + " = " + value);
    }

    private void account(int moreBytes) {
        bytes += moreBytes;
        memory.set(bytes + (long) KEY_BYTES * (byPlace.size() + byConnection.size()));
    }

    /// Returns the sequence number of the next request to be parked. All requests parked so far have lower numbers.
    public long mark() {
        return parkedSoFar;
    }

    /// Removes and returns up to `max` requests that were parked on `place` before `mark`, in arrival order.
    public List<Waiting<K, P>> takeAt(K place, long mark, int max) {
        var taken = new ArrayList<Waiting<K, P>>();
        var ring = byPlace.get(place);
        while (ring != null && ring.count > 0 && ring.first.number < mark && taken.size() < max)
            taken.add(remove(ring.first));
        return taken;
    }

    /// Removes and returns all requests of a connection.
    public List<Waiting<K, P>> takeOf(Connection connection) {
        var taken = new ArrayList<Waiting<K, P>>();
        var ring = byConnection.get(connection);
        while (ring != null && ring.count > 0) taken.add(remove(ring.first));
        return taken;
    }

    /// Removes and returns up to `max` expired requests, earliest deadline first.
    public List<Waiting<K, P>> takeDue(long nowNanos, int max) {
        var due = new ArrayList<Waiting<K, P>>();
        while (due.size() < max && !byDeadline.isEmpty() && byDeadline.first().deadlineNanos - nowNanos <= 0) {
            due.add(remove(byDeadline.first()));
        }
        return due;
    }

    /// Returns the keys on which requests are waiting.
    public List<K> places() {
        return List.copyOf(byPlace.keySet());
    }

    public boolean anyAt(K place) {
        return byPlace.containsKey(place);
    }

    public OptionalLong nextDeadlineNanos() {
        return byDeadline.isEmpty() ? OptionalLong.empty() : OptionalLong.of(byDeadline.first().deadlineNanos);
    }

    public int count() {
        return byDeadline.size();
    }

    private Waiting<K, P> remove(Waiting<K, P> waiting) {
        byDeadline.remove(waiting);
        waiting.unlink();
        byPlace.computeIfPresent(waiting.place, (_, ring) -> ring.remove(waiting, waiting.nextAtPlace) ? null : ring);
        byConnection.computeIfPresent(
                waiting.connection, (_, ring) -> ring.remove(waiting, waiting.nextOfConnection) ? null : ring);
        account(-waiting.bytes);
        return waiting;
    }
}
