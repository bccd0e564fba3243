// SPDX-License-Identifier: Apache-2.0
package io.trijet.session.receive;

import io.trijet.environment.MemoryAccount;
import io.trijet.environment.MemoryBudget;
import io.trijet.environment.MemoryHolder;
import io.trijet.grpc.wire.Code;
import io.trijet.grpc.wire.ReceiveMessageRequest;
import io.trijet.protocol.Result;
import io.trijet.replication.FeatureLevel;
import io.trijet.session.call.BrokerRequests;
import io.trijet.session.call.Call;
import io.trijet.session.call.ClientKey;
import io.trijet.session.call.SessionLane;
import io.trijet.session.call.Statuses;
import io.trijet.session.call.Times;
import io.trijet.session.client.Sessions;
import io.trijet.shard.state.Catalog;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/// Handles consumers' receive calls. Owned by the session lane.
///
/// A push consumer polls every shard itself, in parallel, and waits on each. A simple consumer polls one after another,
/// so it is given the topic's messages from any shard.
public final class Receiving {
    /// The initial invisible time of a message sent to a push consumer. If the node dies before the first renewal,
    /// an unacknowledged message is redelivered after this time.
    static final long INITIAL_INVISIBLE_MILLIS = 20_000;

    private static final long MIN_INVISIBLE_MILLIS = 10_000;
    private static final long MAX_INVISIBLE_MILLIS = 12 * 3_600_000L;
    private static final long MAX_POLL_NANOS = TimeUnit.SECONDS.toNanos(20);

    /// The maximum size of a receive request that is still served when the memory budget is exhausted. It is then
    /// served without long polling.
    private static final int SMALL_BYTES = 4 << 10;

    /// The longest time for which receives hold up a drain.
    private static final long FINISH_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final long FINISH_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    /// The key under which waiting consumers share a `TopicWatch`. It includes the user and host, so that only
    /// consumers with the same permissions share one.
    private record WatchKey(String group, String topic, String user, String host) {}

    private final SessionLane lane;
    private final BrokerRequests broker;
    private final Sessions sessions;
    private final Renewals renewals;
    private final Supplier<Catalog> catalog;
    private final FeatureLevel level;
    private final Deliverer deliverer;
    private final MemoryAccount memory;
    private final MemoryAccount briefMemory;
    private final Map<WatchKey, TopicWatch> watches = new HashMap<>();
    /// The receives that are open or still have a pop at the broker, each with the task that ends its wait.
    private final Map<Call, Runnable> unsettled = new LinkedHashMap<>();

    private boolean isFinishing;

    public Receiving(
            SessionLane lane,
            BrokerRequests broker,
            Sessions sessions,
            Renewals renewals,
            Supplier<Catalog> catalog,
            FeatureLevel level,
            MemoryBudget budget) {
        this.level = level;
        this.lane = lane;
        this.broker = broker;
        this.sessions = sessions;
        this.renewals = renewals;
        this.catalog = catalog;
        deliverer = new Deliverer(lane, renewals, new DecompressionQueue(lane, budget));
        memory = budget.open(MemoryHolder.RECEIVES);
        briefMemory = budget.open(MemoryHolder.BRIEF_RECEIVES);
    }

    public void receive(ReceiveMessageRequest request, Call call) {
        long invisible = request.getAutoRenew()
                ? initialInvisibleMillis(request.getGroup().getName())
                : Times.millis(request.getInvisibleDuration());
        // Clients repeat a busy receive soonest.
        if (isFinishing) call.reject(Code.TOO_MANY_REQUESTS, "the node is shutting down; use another node");
        else if (invisible < MIN_INVISIBLE_MILLIS)
            call.reject(Code.ILLEGAL_INVISIBLE_TIME, "the invisibleTime is too small. min is " + MIN_INVISIBLE_MILLIS);
        else if (invisible > MAX_INVISIBLE_MILLIS)
            call.reject(Code.ILLEGAL_INVISIBLE_TIME, "the invisibleTime is too large. max is " + MAX_INVISIBLE_MILLIS);
        else receive(new Receive(request, call, invisible, lane.nanos() + pollNanos(request, call), mayOffer()));
    }

    private boolean mayOffer() {
        return level.current() >= FeatureLevel.OFFERS;
    }

    /// Returns the initial invisible time for the group's push consumers. It is longer for an ordered group, whose
    /// consumers process many messages sequentially and must not receive any of them again meanwhile.
    private long initialInvisibleMillis(String group) {
        var known = catalog.get().whole().group(group);
        return known != null && known.orderly() ? HeldMessages.RENEWED_MILLIS : INITIAL_INVISIBLE_MILLIS;
    }

    /// Returns how long a receive call may wait for messages. If the request has no polling time, it is derived
    /// from the call's deadline, which clients set to their polling time plus their request timeout. As in
    /// RocketMQ, half of the request timeout is reserved for the response.
    private long pollNanos(ReceiveMessageRequest request, Call call) {
        long wanted = request.hasLongPollingTimeout()
                ? TimeUnit.MILLISECONDS.toNanos(Times.millis(request.getLongPollingTimeout()))
                : call.leftNanos() - sessions.requestTimeoutNanos(call.caller()) / 2;
        return Math.max(0, Math.min(wanted, Math.min(MAX_POLL_NANOS, call.leftNanos())));
    }

    private void receive(Receive receive) {
        var call = receive.call();
        if (receive.request().getAutoRenew()) renewals.onReceive(receive);
        long bytes = receive.roughBytes();
        boolean mayWait = memory.hasRoom(bytes);
        boolean mayPop = bytes <= SMALL_BYTES || briefMemory.admits(bytes);
        var rejection = mayPop ? renewals.rejection(receive) : Optional.of(Statuses.busy(memory.reject()));
        if (rejection.isPresent()) {
            call.reject(rejection.get());
            return;
        }
        call.releaseRequest();
        call.chargeTo(mayWait ? memory : briefMemory, bytes);
        unsettled.put(call, call::hurry);
        call.whenSettled(() -> unsettled.remove(call));
        if (!mayWait) popOnce(receive);
        else if (receive.request().getAutoRenew()) longPoll(receive);
        else popAnywhere(receive);
    }

    /// Ends the receives of a consumer that has shut down, so that no more messages are sent to it.
    public void terminate(ClientKey client) {
        unsettled.keySet().stream()
                .filter(call -> call.caller().client().equals(client))
                .toList()
                .forEach(call -> call.reject(Code.MESSAGE_NOT_FOUND, "the consumer has shut down"));
    }

    /// Answers the waiting receives and rejects new ones, before a drain. Runs `then` once the leaders know what
    /// became of all popped messages: a draining node could not report that.
    public void finish(Runnable then) {
        isFinishing = true;
        List.copyOf(unsettled.values()).forEach(Runnable::run);
        awaitFinished(lane.nanos() + FINISH_NANOS, then);
    }

    private void awaitFinished(long endNanos, Runnable then) {
        if ((unsettled.isEmpty() && renewals.isIdle()) || lane.nanos() - endNanos >= 0) then.run();
        else lane.after(FINISH_POLL_NANOS, () -> awaitFinished(endNanos, then));
    }

    private void popAnywhere(Receive receive) {
        var anywhere = new MultiShardReceive(receive, lane, broker, deliverer);
        unsettled.replace(receive.call(), anywhere::hurry);
        anywhere.begin(this::watch);
    }

    /// Pops once without long polling, because memory is short. If there are no messages, rejects the call as busy,
    /// since an empty response would make the client retry immediately.
    private void popOnce(Receive receive) {
        broker.send(receive.call(), receive.broker(), receive.pop(0), result -> {
            if (Deliverer.isEmptyPop(result)) receive.call().reject(Code.TOO_MANY_REQUESTS, memory.reject());
            else deliverer.answer(receive, receive.broker(), result);
        });
    }

    /// Long-polls the requested shard until it has messages or the polling time is over. This may take several
    /// pops, because a pop returns early if it is forwarded to another node or throttled.
    private void longPoll(Receive receive) {
        var call = receive.call();
        if (call.isOver()) return;
        broker.send(call, receive.broker(), () -> receive.pop(receive.leftMillis(lane.nanos())), result -> {
            if (!Deliverer.isEmptyPop(result) || receive.leftMillis(lane.nanos()) == 0)
                deliverer.answer(receive, receive.broker(), result);
            else if (result instanceof Result.Throttled(long waitNanos))
                call.after(Math.min(waitNanos, receive.endNanos() - lane.nanos()), () -> longPoll(receive));
            else longPoll(receive);
        });
    }

    /// Adds a receive whose first pop was empty to the `TopicWatch` of its group and topic.
    private void watch(MultiShardReceive waiting) {
        var receive = waiting.receive();
        var caller = receive.call().caller();
        var key = new WatchKey(
                receive.group(),
                receive.topic(),
                caller.client().user(),
                caller.remote().host());
        watches.computeIfAbsent(key, _ -> new TopicWatch(lane, broker, watch -> watches.remove(key, watch)))
                .enter(waiting);
    }
}
