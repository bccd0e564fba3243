// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.request;

import io.trijet.cluster.config.Limit;
import io.trijet.dispatch.client.SharedMemberships;
import io.trijet.dispatch.forward.OneWayRequests;
import io.trijet.environment.Address;
import io.trijet.environment.Connection;
import io.trijet.environment.Lane;
import io.trijet.protocol.ConsumerRequest;
import io.trijet.protocol.Response;
import io.trijet.protocol.body.LockedQueues;
import io.trijet.protocol.body.QueueLockRequest;
import io.trijet.shard.ShardContext;
import io.trijet.shard.request.ArrivedRequest;
import io.trijet.shard.request.Exchange;
import io.trijet.shard.request.RequestRoom;
import io.trijet.shard.request.WaitingRoom;
import java.lang.foreign.MemorySegment;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/// Keeps a consumer's lock and unlock requests in the order in which they entered this node. Owned by the shard's lane.
///
/// An unlock starts once the locks before it have ended, and the reverse; requests of one kind run together. So the
/// order holds whether a request waits for the leader's confirmation, is forwarded, returned or parked. Otherwise a
/// renewal could take back a queue that its client has released, or an unlock could release one that it is consuming.
final class LockOrder {
    private record Owner(String group, String client) {}

    /// The requests of one owner: those that run, which are all of one kind, and those that wait behind them.
    private static final class Turns {
        final ArrayDeque<Exchange> waiting = new ArrayDeque<>(0);
        boolean areLocks;
        int runningCount;

        boolean admits(ArrivedRequest request) {
            return runningCount == 0 || areLocks == isLock(request);
        }
    }

    private final ShardContext context;
    private final OneWayRequests oneWay;
    private final WaitingRoom room;
    private final RequestRoom capacity;
    private final SharedMemberships memberships;
    private final Consumer<ArrivedRequest> serve;
    private final Map<Owner, Turns> byOwner = new HashMap<>();

    LockOrder(
            ShardContext context,
            OneWayRequests oneWay,
            WaitingRoom room,
            RequestRoom capacity,
            SharedMemberships memberships,
            Consumer<ArrivedRequest> serve) {
        this.memberships = memberships;
        this.context = context;
        this.oneWay = oneWay;
        this.room = room;
        this.capacity = capacity;
        this.serve = serve;
    }

    /// Serves a request, at once unless it must wait for its turn. A forwarded request has had its turn.
    void admit(ArrivedRequest request) {
        switch (request.content()) {
            case ConsumerRequest.LockQueues(var queues) when !request.isForwarded() -> admit(queues, request);
            case ConsumerRequest.UnlockQueues(var queues) when !request.isForwarded() -> admit(queues, request);
            default -> serve.accept(request);
        }
    }

    private void admit(QueueLockRequest queues, ArrivedRequest arrived) {
        if (isLock(arrived) && memberships.hasJustLeft(queues.group(), queues.clientId())) {
            // This renewal has raced with its client's shutdown.
            arrived.answer(Response.ok(new LockedQueues(List.of()).encode()));
            return;
        }
        var request = oneWay.adopt(arrived);
        var owner = new Owner(queues.group(), queues.clientId());
        var turns = byOwner.computeIfAbsent(owner, _ -> new Turns());
        if (turns.waiting.isEmpty() && turns.admits(request)) {
            start(new Turn(owner, turns), request);
            return;
        }
        // A `WaitQueue` would drop the unlock of a client that has disconnected since.
        room.enter(request.own(), exchange -> {
            if (exchange.rejectIfPresent(capacity.acquire(exchange, 0))) return;
            exchange.whenEnded(() -> capacity.release(exchange));
            turns.waiting.add(exchange);
        });
    }

    private void start(Turn turn, ArrivedRequest request) {
        turn.turns.areLocks = isLock(request);
        turn.turns.runningCount++;
        // A parked request ends without a response if its client has gone.
        turn.timer = context.after(context.config().limits().get(Limit.REQUEST_BUDGET), turn::end);
        if (OneWayRequests.isAdopted(request)) request.connection().onClosed(context.lane(), turn::end);
        else if (request.isOneWay()) turn.endSoon();
        boolean isUnattended = OneWayRequests.isUnattended(request);
        serve.accept(isUnattended ? request : request.withResponsePath(new Watched(request.connection(), turn)));
    }

    private static boolean isLock(ArrivedRequest request) {
        return request.content() instanceof ConsumerRequest.LockQueues;
    }

    /// The time in which one request runs.
    private final class Turn {
        private final Owner owner;
        private final Turns turns;
        private Lane.Timer timer = () -> {};
        private boolean hasEnded;

        Turn(Owner owner, Turns turns) {
            this.owner = owner;
            this.turns = turns;
        }

        /// Ends the turn on the shard's lane. Thread-safe.
        void endSoon() {
            context.lane().post(this::end);
        }

        void end() {
            if (hasEnded) return;
            hasEnded = true;
            timer.cancel();
            turns.runningCount--;
            for (var next = turns.waiting.peek(); next != null; next = turns.waiting.peek()) {
                if (!next.isAnswered() && !turns.admits(next.request())) break;
                turns.waiting.remove();
                if (!next.isAnswered()) start(new Turn(owner, turns), next.withdraw());
            }
            if (turns.runningCount == 0) byOwner.remove(owner);
        }
    }

    /// The path of a response, which ends its request's turn. It equals the paths of the client's other lock requests,
    /// so that they share what is kept per connection.
    private record Watched(Connection client, Turn turn) implements Connection {
        @Override
        public Address remote() {
            return client.remote();
        }

        @Override
        public void push(MemorySegment response) {
            client.push(response);
            turn.endSoon();
        }

        @Override
        public void close(String why) {
            client.close(why);
            turn.endSoon();
        }

        @Override
        public void requestBegan(long bytes) {
            client.requestBegan(bytes);
        }

        @Override
        public void requestEnded(long bytes) {
            client.requestEnded(bytes);
        }

        @Override
        public void onClosed(Lane lane, Runnable whenClosed) {
            client.onClosed(lane, whenClosed);
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Watched path && client.equals(path.client);
        }

        @Override
        public int hashCode() {
            return client.hashCode();
        }
    }
}
