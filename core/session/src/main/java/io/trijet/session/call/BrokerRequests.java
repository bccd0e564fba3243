// SPDX-License-Identifier: Apache-2.0
package io.trijet.session.call;

import io.trijet.dispatch.route.KnownLeaders;
import io.trijet.dispatch.route.RequestRouter;
import io.trijet.environment.Connection;
import io.trijet.environment.NodeId;
import io.trijet.protocol.ConsumerRequest;
import io.trijet.protocol.Request;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.Result;
import io.trijet.protocol.body.Heartbeat;
import io.trijet.shard.request.PendingResult;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Submits requests to the broker on behalf of clients. Owned by the session lane.
///
/// Each result is delivered as a separate task on that lane, so no session code runs inside a broker handler, and a
/// callback that submits another request does not grow the stack.
///
/// While no leader responds, or a request's outcome is unknown, the request is retried until the client's own deadline:
/// a leader change is brief and should not surface as an error. A message may therefore be stored twice, as when the
/// client itself retries.
public final class BrokerRequests {
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private final RequestRouter router;
    private final Supplier<List<String>> shards;
    private final KnownLeaders leaders;
    private final StrandedCallers stranded;
    private final SessionLane lane;

    public BrokerRequests(
            RequestRouter router,
            Supplier<List<String>> shards,
            KnownLeaders leaders,
            StrandedCallers stranded,
            SessionLane lane) {
        this.router = router;
        this.shards = shards;
        this.leaders = leaders;
        this.stranded = stranded;
        this.lane = lane;
    }

    /// Returns the names of all shards that are currently visible to clients. The first shard serves cluster-wide
    /// requests.
    public List<String> brokerNames() {
        return shards.get();
    }

    /// Returns the leader of a shard, if this node knows one.
    public Optional<NodeId> leaderOf(String brokerName) {
        int shard = shards.get().indexOf(brokerName);
        return shard < 0 ? Optional.empty() : leaders.of(shard);
    }

    /// Returns whether this node has been without the shard's leader for longer than a failover takes.
    public boolean hasLostLeader(String brokerName) {
        int shard = shards.get().indexOf(brokerName);
        return shard >= 0 && leaders.isLost(shard);
    }

    /// Submits a request to one shard on behalf of a call. `then` runs even if the call ends first.
    public void send(Call call, String brokerName, Request.Encodable request, Consumer<Result> then) {
        send(call, brokerName, () -> request, then);
    }

    /// Submits a request that is rebuilt for each attempt, because it depends on the current time.
    public void send(Call call, String brokerName, Supplier<Request.Encodable> request, Consumer<Result> then) {
        Runnable[] hangUp = {() -> {}};
        Consumer<Runnable> whenUnwanted = listener -> {
            hangUp[0] = listener;
            call.whenUnwanted(listener);
        };
        call.<Result>await(
                done -> submit(
                        call.caller(),
                        brokerName,
                        request.get(),
                        whenUnwanted,
                        result -> lane.post(() -> done.accept(result))),
                result -> {
                    // Remove the listener, because one receive may submit hundreds of requests.
                    call.forget(hangUp[0]);
                    if (call.isOver() || !shouldRetry(result, call.leftNanos())) then.accept(result);
                    else
                        call.after(PAUSE_NANOS, () -> {
                            if (call.isOver()) then.accept(result);
                            else send(call, brokerName, request, then);
                        });
                });
    }

    /// Submits a request on behalf of a client that does not wait for the result.
    public void sendDetached(Caller caller, String brokerName, Request.Encodable request, Consumer<Result> then) {
        sendUntil(lane.nanos() + Call.DEFAULT_TIMEOUT_NANOS, caller, brokerName, request, then);
    }

    private void sendUntil(
            long endNanos, Caller caller, String brokerName, Request.Encodable request, Consumer<Result> then) {
        submit(
                caller,
                brokerName,
                request,
                _ -> {},
                result -> lane.post(() -> {
                    if (shouldRetry(result, endNanos - lane.nanos()))
                        lane.after(PAUSE_NANOS, () -> sendUntil(endNanos, caller, brokerName, request, then));
                    else then.accept(result);
                }));
    }

    /// Submits the request once, without retries. `whenOver` is given a cancel action, which the caller runs when
    /// it no longer needs the result.
    private void submit(
            Caller caller,
            String brokerName,
            Request.Encodable request,
            Consumer<Runnable> whenOver,
            Consumer<Result> reply) {
        var pending = new PendingResult(caller.remote(), reply);
        whenOver.accept(pending::hangUp);
        int shard = shards.get().indexOf(brokerName);
        if (shard < 0) pending.close("this node does not know broker name " + brokerName);
        else {
            stranded.onRequest(caller.connection(), shard);
            router.submit(request, shard, caller.principal(), pending, pending);
        }
    }

    /// Registers a client with this node. From then on, `session` identifies the client to the broker. `reply` may
    /// run on any thread.
    public void register(Caller caller, Heartbeat heartbeat, Connection session, Consumer<Result> reply) {
        router.submit(new ConsumerRequest.SendHeartbeat(heartbeat), 0, caller.principal(), session, reply);
    }

    /// Returns whether the request failed because there was no leader, or its outcome is unknown.
    public static boolean isTransient(Result result) {
        return result.code() == ResponseCode.SERVICE_NOT_AVAILABLE || result.code() == ResponseCode.GO_AWAY;
    }

    private static boolean shouldRetry(Result result, long leftNanos) {
        return isTransient(result) && leftNanos > PAUSE_NANOS;
    }
}
