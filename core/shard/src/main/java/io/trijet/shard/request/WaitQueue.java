// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.request;

import io.trijet.environment.Connection;
import io.trijet.environment.MemoryAccount;
import io.trijet.environment.MemoryHolder;
import io.trijet.environment.Tunable;
import io.trijet.protocol.Response;
import io.trijet.shard.ShardContext;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Stream;

/// Requests that wait, in arrival order, until their owner takes them, their deadline passes or their connection
/// closes. `K` is what they wait on, such as a queue for pulls, and `T` is the owner's state of one request.
///
/// A request is charged through its `Exchange`, waits in one queue at most, and leaves it when it ends in any way.
/// A one-way request outlasts its connection. Every operation costs O(log n) for each request that it touches.
/// Owned by the shard's lane.
public final class WaitQueue<K, T> {
    /// The maximum number of requests that expire before other tasks get a turn.
    public static final Tunable MAX_EXPIRED = new Tunable("WaitQueue.MAX_EXPIRED", 100, 1);
    /// The estimated heap size of an `Entry` and its place in the deadline set.
    static final int ENTRY_BYTES = 88;
    /// The estimated heap size of the map entry for one key or connection.
    private static final int KEY_BYTES = 48;

    /// The limits of a queue.
    public sealed interface Capacity permits AccountRoom, PollLimits, RequestRoom {
        /// Charges the request, unless it exceeds a limit. The queue has `countOfConnection` others from its sender.
        Optional<Response> acquire(Exchange exchange, int countOfConnection);

        /// Frees the request's place. It stays charged until it ends.
        void release(Exchange exchange);
    }

    /// Learns of the requests that leave the queue without being taken.
    public interface Listener<T> {
        /// Ends or continues a request whose deadline has passed. Runs under the request's guard.
        void expired(T value);

        /// Called when a request has ended while it waited, usually because its sender has disconnected.
        default void ended(T value) {}
    }

    private final ShardContext context;
    private final Capacity capacity;
    private final Listener<T> listener;
    private final MemoryAccount keys;
    private final DueAlarm alarm;
    private final TreeSet<Entry> byDeadline = new TreeSet<>(Entry::compareDeadline);
    private final Map<K, Ring> byKey = new HashMap<>();
    private final Map<Connection, Ring> byConnection = new HashMap<>();
    private long addedCount;

    public WaitQueue(ShardContext context, Capacity capacity, Listener<T> listener) {
        this.context = context;
        this.capacity = capacity;
        this.listener = listener;
        keys = context.account(MemoryHolder.WAITING_POLLS);
        alarm = new DueAlarm(context, this::expire);
    }

    /// Adds a request. If that would exceed a limit, adds nothing and leaves the response to the caller.
    public Optional<Response> add(K key, Exchange exchange, long deadlineNanos, T value) {
        assert !exchange.isAnswered() && exchange.entry == null
                : "cannot wait: " + exchange.request().command();
        var connection = exchange.connection();
        var known = byConnection.get(connection);
        var rejection = capacity.acquire(exchange, known == null ? 0 : known.count);
        if (rejection.isPresent()) return rejection;
        if (addedCount == 0) exchange.room.add(this);
        var entry = new Entry(key, exchange, deadlineNanos, value);
        entry.link(ringOf(byKey, key, entry), ringOf(byConnection, connection, entry));
        byDeadline.add(entry);
        exchange.entry = entry;
        if (endsWithSender(exchange.request())) exchange.room.watch(connection);
        alarm.atNanos(deadlineNanos);
        return Optional.empty();
    }

    /// Returns the sequence number of the next request to be added. All earlier ones have lower numbers.
    public long mark() {
        return addedCount;
    }

    /// Removes and returns the first request that waits on `key`, if it was added before `mark`.
    public Optional<T> takeFirst(K key, long mark) {
        var ring = byKey.get(key);
        return ring == null || ring.first.number >= mark ? Optional.empty() : Optional.of(remove(ring.first));
    }

    /// Removes and returns all requests. Those of one key are in arrival order.
    public List<T> takeAll() {
        var taken = new ArrayList<T>();
        for (var ring : List.copyOf(byKey.values())) while (ring.count > 0) taken.add(remove(ring.first));
        return taken;
    }

    /// Removes and returns the requests of a connection.
    public List<T> takeAllOf(Connection connection) {
        var taken = new ArrayList<T>();
        var ring = byConnection.get(connection);
        while (ring != null && ring.count > 0) taken.add(remove(ring.first));
        return taken;
    }

    /// Returns the keys on which requests are waiting.
    public List<K> keys() {
        return List.copyOf(byKey.keySet());
    }

    public boolean anyAt(K key) {
        return byKey.containsKey(key);
    }

    public int count() {
        return byDeadline.size();
    }

    void dropAllOf(Connection connection) {
        var ring = byConnection.get(connection);
        if (ring == null) return;
        var entries =
                Stream.iterate(ring.first, entry -> entry.nextOfConnection).limit(ring.count);
        for (var exchange : entries.map(entry -> entry.exchange).toList())
            if (!exchange.isAnswered() && endsWithSender(exchange.request())) exchange.drop();
    }

    /// Returns false for a request that must take effect although its connection closes. A producer may exit right
    /// after a one-way send, and the connection of a forwarded one ends on arrival.
    private static boolean endsWithSender(ArrivedRequest request) {
        return !request.isOneWay() || request.isPoll();
    }

    /// Expires a bounded number of requests. If more are due, the alarm fires again immediately.
    private void expire() {
        long nowNanos = context.clock().nanos();
        for (int left = context.tuned(MAX_EXPIRED); left > 0 && !byDeadline.isEmpty(); left--) {
            var first = byDeadline.first();
            if (first.deadlineNanos - nowNanos > 0) break;
            remove(first);
            first.exchange.guard(() -> listener.expired(first.value));
        }
        if (!byDeadline.isEmpty()) alarm.atNanos(byDeadline.first().deadlineNanos);
    }

    private T remove(Entry entry) {
        entry.exchange.entry = null;
        byDeadline.remove(entry);
        entry.unlink();
        leave(byKey, entry.key, entry, entry.nextOfKey);
        leave(byConnection, entry.exchange.connection(), entry, entry.nextOfConnection);
        capacity.release(entry.exchange);
        return entry.value;
    }

    private <R> Ring ringOf(Map<R, Ring> rings, R name, Entry entry) {
        var ring = rings.get(name);
        if (ring != null) return ring;
        ring = new Ring(entry);
        rings.put(name, ring);
        keys.reserve(KEY_BYTES);
        return ring;
    }

    private <R> void leave(Map<R, Ring> rings, R name, Entry entry, Entry next) {
        var ring = Objects.requireNonNull(rings.get(name));
        if (ring.first.number == entry.number) ring.first = next;
        if (--ring.count > 0) return;
        rings.remove(name);
        keys.release(KEY_BYTES);
    }

    /// The circular list of the requests of one key or connection. It leaves its map when it is empty.
    private final class Ring {
        private Entry first;
        private int count;

        Ring(Entry first) {
            this.first = first;
        }
    }

    /// A waiting request. It is a node in the rings of its key and of its connection; sets would take twice the
    /// memory.
    final class Entry {
        private final K key;
        private final Exchange exchange;
        private final long deadlineNanos;
        private final T value;
        private final long number = addedCount++;
        private Entry previousOfKey = this;
        private Entry nextOfKey = this;
        private Entry previousOfConnection = this;
        private Entry nextOfConnection = this;

        private Entry(K key, Exchange exchange, long deadlineNanos, T value) {
            this.key = key;
            this.exchange = exchange;
            this.deadlineNanos = deadlineNanos;
            this.value = value;
        }

        /// Removes the entry, because its request is ending.
        void end() {
            listener.ended(remove(this));
        }

        private int compareDeadline(Entry other) {
            // Compare by difference: the clock's origin is arbitrary, so its values may overflow.
            int byTime = Long.signum(deadlineNanos - other.deadlineNanos);
            return byTime != 0 ? byTime : Long.compare(number, other.number);
        }

        private void link(Ring ofKey, Ring ofConnection) {
            nextOfKey = ofKey.first;
            previousOfKey = nextOfKey.previousOfKey;
            previousOfKey.nextOfKey = this;
            nextOfKey.previousOfKey = this;
            ofKey.count++;
            nextOfConnection = ofConnection.first;
            previousOfConnection = nextOfConnection.previousOfConnection;
            previousOfConnection.nextOfConnection = this;
            nextOfConnection.previousOfConnection = this;
            ofConnection.count++;
        }

        private void unlink() {
            previousOfKey.nextOfKey = nextOfKey;
            nextOfKey.previousOfKey = previousOfKey;
            previousOfConnection.nextOfConnection = nextOfConnection;
            nextOfConnection.previousOfConnection = previousOfConnection;
        }
    }
}
