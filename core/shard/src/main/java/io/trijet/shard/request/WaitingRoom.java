// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.request;

import io.trijet.environment.Connection;
import io.trijet.environment.MemoryHolder;
import io.trijet.environment.Scope;
import io.trijet.shard.ShardContext;
import io.trijet.shard.leader.ShardLeadership;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The requests of one shard that have not ended, and the accounts that they are charged to.
///
/// A request that outlasts the call of its handler is charged here until its `Exchange` ends, whatever it waits for.
/// When the shard's scope closes, every such request is ended. Owned by the shard's lane.
public final class WaitingRoom {
    /// The reason with which a shard that closes ends its requests.
    public static final String CLOSED = "the node is shutting down";

    final ShardContext context;
    final ShardLeadership leadership;
    final RequestGuard guard;
    final ResponseWriter responses;
    final PausedSteps steps;
    private final Consumer<ArrivedRequest> resubmit;
    /// The account of the requests that only the leader serves, such as sends.
    private final RequestMemory writes;
    /// The account of oversized requests. It is separate, so that sends cannot use up its guaranteed memory.
    private final RequestMemory oversized;

    private final RequestMemory others;
    private final Map<WaitReason, RequestMemory> polls = new EnumMap<>(WaitReason.class);
    /// The queues in which requests have waited.
    private final List<WaitQueue<?, ?>> queues = new ArrayList<>();
    /// The connections whose close is awaited. A listener cannot be withdrawn, so each has only one.
    private final Set<Connection> watched = new HashSet<>();
    /// The head of a list of the charged exchanges. They link themselves, so that a send needs no allocation.
    @Nullable
    Exchange newest;

    /// Creates the room. `resubmit` routes a request again as if it had just arrived.
    public WaitingRoom(
            ShardContext context,
            ShardLeadership leadership,
            RequestGuard guard,
            BooleanSupplier isServing,
            Consumer<ArrivedRequest> resubmit) {
        this.context = context;
        this.leadership = leadership;
        this.guard = guard;
        this.resubmit = resubmit;
        responses = new ResponseWriter(context.tuning());
        steps = new PausedSteps(context, leadership, isServing);
        writes = new RequestMemory(context.account(MemoryHolder.HANDLED_REQUESTS));
        oversized = new RequestMemory(context.account(MemoryHolder.OVERSIZED_REQUESTS));
        others = new RequestMemory(context.account(MemoryHolder.SMALL_REQUESTS));
        for (var reason : WaitReason.values()) polls.put(reason, new RequestMemory(context.account(reason.holder)));
        context.lane().whenClosed(this::close);
    }

    /// Returns the account for requests on their way to this shard's lane. Thread-safe.
    public RequestMemory arrivals() {
        return writes;
    }

    /// Returns whether there is memory to handle the request. Small ones that may free memory are always admitted.
    public boolean admits(ArrivedRequest request) {
        if (RequestMemory.needsAdmission(request)) return writes.admits(request);
        return !RequestMemory.isOversized(request) || oversized.admits(request);
    }

    /// Passes a new exchange to `handler`, and charges its request unless it has ended by then.
    public void enter(ArrivedRequest request, Consumer<Exchange> handler) {
        var exchange = new Exchange(request, this);
        if (context.lane().isOpen()) handler.accept(exchange);
        else exchange.cutOff(CLOSED);
        exchange.ensureCharged();
    }

    /// Returns the steps of a query from within this node. They run on `guard`, and `whenRejected` runs if the query
    /// cannot wait, or the shard closes while it does.
    public RequestSteps stepsOfQuery(Executor guard, Runnable whenRejected) {
        return steps.ofQuery(guard, whenRejected);
    }

    /// Ends the requests that await a response by closing their connections, so that their clients try again. Called
    /// before the indexes move back, from which those requests would otherwise be answered.
    public void cutOffAll(String why) {
        var all = new ArrayList<Exchange>();
        for (var exchange = newest; exchange != null; exchange = exchange.older()) all.add(exchange);
        // Polls come first, because they may get a response, which a closed connection would not carry.
        all.sort(Comparator.comparing(exchange -> !exchange.request().isPoll()));
        for (var exchange : all)
            if (!exchange.isAnswered() && !exchange.request().isOneWay()) exchange.cutOff(why);
    }

    RequestMemory accountOf(ArrivedRequest request) {
        if (request.isPoll()) return accountOf(WaitReason.MESSAGES);
        if (RequestMemory.isOversized(request)) return oversized;
        return request.command().needsLeader() ? writes : others;
    }

    RequestMemory accountOf(WaitReason reason) {
        return Objects.requireNonNull(polls.get(reason));
    }

    /// Returns the scope in which the request may continue: the current term if only the leader serves it.
    Scope scopeOf(ArrivedRequest request) {
        var term = leadership.termScope();
        return request.command().needsLeader() && term.isOpen() ? term : context.lane();
    }

    void resubmit(ArrivedRequest request) {
        resubmit.accept(request);
    }

    void add(WaitQueue<?, ?> queue) {
        queues.add(queue);
    }

    /// Makes sure that the connection's requests leave all queues when it closes.
    void watch(Connection connection) {
        if (watched.add(connection)) connection.onClosed(context.lane(), () -> disconnected(connection));
    }

    private void disconnected(Connection connection) {
        watched.remove(connection);
        for (int i = 0; i < queues.size(); i++) queues.get(i).dropAllOf(connection);
    }

    private void close() {
        cutOffAll(CLOSED);
        while (newest != null) newest.cutOff(CLOSED);
    }
}
