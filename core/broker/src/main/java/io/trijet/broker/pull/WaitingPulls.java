// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.pull;

import io.trijet.environment.Connection;
import io.trijet.shard.config.BrokerLimits;
import io.trijet.shard.config.Limit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;

/// Long polls: requests for messages that wait until a message arrives, their deadline passes or their connection
/// closes. `K` is what they wait on: a queue for pulls, a group's topic for pops.
///
/// Owned by the shard's lane. Bounded in number, in number per connection and in bytes; a request over a limit is
/// rejected, and its client retries later. Every operation costs O(log n) per pull it touches and never scans all
/// pulls.
public final class WaitingPulls<K, P> {
    /// Limits for the pulls that wait at once; `bytes` is the sum of what each says it holds.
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

    /// One request and where it waits.
    public record Waiting<K, P>(K place, Connection connection, long deadlineNanos, int bytes, P pull) {}

    private record Ticket(long deadlineNanos, long number) implements Comparable<Ticket> {
        @Override
        public int compareTo(Ticket other) {
            // The difference, not the values: the clock's origin is arbitrary and may be near the end of the range.
            int byDeadline = Long.signum(deadlineNanos - other.deadlineNanos);
            return byDeadline != 0 ? byDeadline : Long.compare(number, other.number);
        }
    }

    private final Limits limits;
    private final TreeMap<Ticket, Waiting<K, P>> byDeadline = new TreeMap<>();
    private final Map<K, Set<Ticket>> byPlace = new HashMap<>();
    private final Map<Connection, Set<Ticket>> byConnection = new HashMap<>();
    private long bytes;
    private long parkedSoFar;

    public WaitingPulls(Limits limits) {
        this.limits = limits;
    }

    /// False if a limit would be passed: nothing waits then.
    public boolean park(Waiting<K, P> waiting) {
        var ofConnection = byConnection.get(waiting.connection);
        boolean fits = byDeadline.size() < limits.count
                && bytes + waiting.bytes <= limits.bytes
                && (ofConnection == null || ofConnection.size() < limits.perConnection);
        if (!fits) return false;
        var ticket = new Ticket(waiting.deadlineNanos, parkedSoFar++);
        byDeadline.put(ticket, waiting);
        byPlace.computeIfAbsent(waiting.place, _ -> new LinkedHashSet<>()).add(ticket);
        byConnection
                .computeIfAbsent(waiting.connection, _ -> new LinkedHashSet<>())
                .add(ticket);
        bytes += waiting.bytes;
        return true;
    }

    /// A number that pulls which come from now on have, or a higher one.
    public long mark() {
        return parkedSoFar;
    }

    /// Takes out those that wait here since before `mark`, in the order they came, at most `max` of
    /// them.
    public List<Waiting<K, P>> takeAt(K place, long mark, int max) {
        var tickets = byPlace.getOrDefault(place, Set.of()).stream()
                .takeWhile(ticket -> ticket.number < mark)
                .limit(max)
                .toList();
        return take(tickets);
    }

    /// Takes out those of a connection.
    public List<Waiting<K, P>> takeOf(Connection connection) {
        return take(List.copyOf(byConnection.getOrDefault(connection, Set.of())));
    }

    /// Takes out those whose time is over, earliest deadline first, at most `max` of them.
    public List<Waiting<K, P>> takeDue(long nowNanos, int max) {
        var due = new ArrayList<Waiting<K, P>>();
        while (due.size() < max && !byDeadline.isEmpty() && byDeadline.firstKey().deadlineNanos - nowNanos <= 0) {
            due.add(remove(byDeadline.firstKey()));
        }
        return due;
    }

    /// Where any waits.
    public List<K> places() {
        return List.copyOf(byPlace.keySet());
    }

    public boolean anyAt(K place) {
        return byPlace.containsKey(place);
    }

    public OptionalLong nextDeadlineNanos() {
        return byDeadline.isEmpty() ? OptionalLong.empty() : OptionalLong.of(byDeadline.firstKey().deadlineNanos);
    }

    public int count() {
        return byDeadline.size();
    }

    private List<Waiting<K, P>> take(List<Ticket> tickets) {
        var taken = new ArrayList<Waiting<K, P>>(tickets.size());
        for (var ticket : tickets) taken.add(remove(ticket));
        return taken;
    }

    private Waiting<K, P> remove(Ticket ticket) {
        var waiting = byDeadline.remove(ticket);
        if (waiting == null) throw new AssertionError("no pull waits with " + ticket);
        forget(byPlace, waiting.place, ticket);
        forget(byConnection, waiting.connection, ticket);
        bytes -= waiting.bytes;
        return waiting;
    }

    private static <I> void forget(Map<I, Set<Ticket>> index, I key, Ticket ticket) {
        var tickets = index.getOrDefault(key, Set.of());
        assert tickets.contains(ticket) : ticket + " does not wait at " + key;
        tickets.remove(ticket);
        if (tickets.isEmpty()) index.remove(key);
    }
}
