// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.request;

import io.trijet.environment.Clock;
import io.trijet.environment.Connection;
import io.trijet.environment.Lane;
import io.trijet.shard.request.ArrivedRequest;
import io.trijet.shard.request.RequestRoom;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/// Requests that wait, in arrival order, until their shard has a leader or that leader has committed the first record
/// of its term.
///
/// Owned by the shard's lane. A request that has timed out, or whose client has gone, is never served: its connection
/// is closed without a response.
public final class PendingRequests {
    /// A waiting request, which owns a copy of its bytes.
    private static final class Parked {
        private final ArrivedRequest request;
        private Lane.Timer timer = () -> {};

        private Parked(ArrivedRequest request) {
            this.request = request;
        }

        private long bytes() {
            return request.body().byteSize();
        }
    }

    private final RequestRoom room;
    private final Lane lane;
    private final Clock clock;
    private final Set<Parked> parked = new LinkedHashSet<>();
    /// The parked requests of each connection. An entry remains, even if empty, until its connection closes.
    private final Map<Connection, Set<Parked>> byConnection = new HashMap<>();

    public PendingRequests(RequestRoom room, Lane lane, Clock clock) {
        this.room = room;
        this.lane = lane;
        this.clock = clock;
    }

    /// Parks a request, or returns the reason if there is no room. If the request is still parked at the deadline,
    /// its connection is closed.
    public Optional<String> park(ArrivedRequest own, long deadlineNanos) {
        return park(own, deadlineNanos, PendingRequests::close);
    }

    /// Parks a request, or returns the reason if there is no room. At the deadline the request is passed to
    /// `whenOver`.
    public Optional<String> park(ArrivedRequest own, long deadlineNanos, Consumer<ArrivedRequest> whenOver) {
        if (deadlineNanos - clock.nanos() <= 0) {
            whenOver.accept(own);
            return Optional.empty();
        }
        var one = new Parked(own);
        var rejection = room.tryAcquire(own, one.bytes());
        if (rejection.isPresent()) return rejection;
        parked.add(one);
        one.timer = lane.at(deadlineNanos, () -> {
            if (remove(one)) whenOver.accept(own);
        });
        // The connection of a forwarded one-way request ends on arrival, which does not mean that its client has gone.
        if (own.isForwarded() && own.isOneWay()) return Optional.empty();
        var connection = own.connection();
        boolean isNew = !byConnection.containsKey(connection);
        byConnection
                .computeIfAbsent(connection, _ -> LinkedHashSet.newLinkedHashSet(1))
                .add(one);
        if (isNew) connection.onClosed(lane, () -> forget(connection));
        return Optional.empty();
    }

    /// Removes all requests in arrival order, to be served or forwarded.
    public List<ArrivedRequest> takeAll() {
        return takeFirst(count());
    }

    /// Removes and returns up to `max` requests, in arrival order.
    List<ArrivedRequest> takeFirst(int max) {
        var first = parked.stream().limit(max).toList();
        for (var one : first) remove(one);
        return first.stream().map(one -> one.request).toList();
    }

    public int count() {
        return parked.size();
    }

    private boolean remove(Parked one) {
        if (!parked.remove(one)) return false;
        one.timer.cancel();
        room.release(one.request, one.bytes());
        var ofConnection = byConnection.get(one.request.connection());
        if (ofConnection != null) ofConnection.remove(one);
        return true;
    }

    private static void close(ArrivedRequest request) {
        if (!request.isOneWay()) request.connection().close("no leader was found in time");
    }

    private void forget(Connection connection) {
        var gone = byConnection.remove(connection);
        if (gone == null) return;
        for (var one : gone) if (remove(one)) one.request.drop();
    }
}
