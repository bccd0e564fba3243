// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.request;

import io.trijet.cluster.BrokerMetric;
import io.trijet.dispatch.client.SharedMemberships;
import io.trijet.dispatch.forward.Forwarder;
import io.trijet.dispatch.forward.OneWayRequests;
import io.trijet.environment.Clock;
import io.trijet.environment.Connection;
import io.trijet.environment.Meter;
import io.trijet.environment.NodeId;
import io.trijet.protocol.AdminRequest;
import io.trijet.protocol.Command.By;
import io.trijet.protocol.Frame;
import io.trijet.protocol.Request;
import io.trijet.protocol.ResponseCode;
import io.trijet.replication.MemberHealth;
import io.trijet.replication.detector.FailureDetector;
import io.trijet.shard.ShardContext;
import io.trijet.shard.leader.ShardLeadership;
import io.trijet.shard.message.MessageWriter;
import io.trijet.shard.request.ArrivedRequest;
import io.trijet.shard.request.Exchange;
import io.trijet.shard.request.RequestGuard;
import io.trijet.shard.request.RequestHandlers;
import io.trijet.shard.request.RequestRoom;
import io.trijet.shard.request.WaitingRoom;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/// Processes the requests for this shard: handles them here, forwards them to the leader, or lets them wait
/// for one.
///
/// Owned by the shard's lane. Until the shard is ready, requests that any replica could serve are rejected by closing
/// their connection, so clients move to another node immediately.
public final class RequestProcessor {
    /// The time after a pull for which its consumer counts as present. It exceeds the longest hold of a pull.
    private static final long CONSUMER_NANOS = Duration.ofSeconds(30).toNanos();

    /// The components used to forward requests to the leader, or to park them while no leader is reachable.
    public record Elsewhere(Forwarder forwarder, FailureDetector detector, RequestRoom parked) {}

    private final ShardContext context;
    private final ShardLeadership leadership;
    private final Elsewhere elsewhere;
    private final RequestHandlers handlers;
    private final RequestGuard guard;
    private final WaitingRoom room;
    private final RequestInbox inbox;
    private final ParkedRequests parked;
    private final IndexReads indexReads;
    private final BooleanSupplier isServing;
    private final BooleanSupplier isRebuilding;
    private final LongSupplier indexedEnd;
    private final ReplicaOffsets offsets;
    private final Clock clock;
    private final Meter meter;
    private boolean isLeaving;
    private long pulledNanos;

    public RequestProcessor(
            ShardContext context,
            ShardLeadership leadership,
            Elsewhere elsewhere,
            SharedMemberships memberships,
            RequestHandlers handlers,
            RequestGuard guard,
            BooleanSupplier isServing,
            BooleanSupplier isRebuilding,
            LongSupplier indexedEnd,
            ReplicaOffsets offsets) {
        this.offsets = offsets;
        this.indexedEnd = indexedEnd;
        this.guard = guard;
        this.context = context;
        this.leadership = leadership;
        this.elsewhere = elsewhere;
        this.isServing = isServing;
        this.isRebuilding = isRebuilding;
        this.handlers = handlers;
        clock = context.clock();
        pulledNanos = clock.nanos() - CONSUMER_NANOS;
        meter = context.meter();
        room = new WaitingRoom(context, leadership, guard, isServing, this::serve);
        var lockOrder = new LockOrder(
                context, elsewhere.forwarder.oneWayRequests(), room, elsewhere.parked, memberships, this::serve);
        inbox = new RequestInbox(context, room.arrivals(), lockOrder::admit);
        parked = new ParkedRequests(context, room, elsewhere.parked, this::resume);
        indexReads = new IndexReads(context, leadership, room, elsewhere.parked, this::serveIndexed);
    }

    public WaitingRoom room() {
        return room;
    }

    /// Returns true if this replica has recently served a pull.
    public boolean servesConsumers() {
        return clock.nanos() - pulledNanos < CONSUMER_NANOS;
    }

    /// Sends clients to other nodes from now on, including those that wait for a leader. One-way requests are still
    /// passed on to the leader, because their senders would not notice a rejection.
    public void leave() {
        isLeaving = true;
        for (var request : parked.takeAll()) {
            if (OneWayRequests.isAdopted(request)) serveElsewhere(request);
            else turnAway(request);
        }
    }

    /// Handles a request on the shard's lane. Thread-safe.
    public void handle(ArrivedRequest request) {
        inbox.add(request);
    }

    /// Handles a client's response to a request that this node sent. Thread-safe.
    public void answered(Frame answer, Connection client) {
        inbox.add(answer, own -> guard.run("a client's response", () -> handlers.response(own, client)));
    }

    private void serve(ArrivedRequest request) {
        if (changesReplication(request)) route(request);
        else if (!guard.run(request.command(), () -> route(request))) request.answer(RequestGuard.FAILED);
    }

    /// Returns true for the inter-node requests that change replication state without an append. Any exception in
    /// them stops the node.
    private static boolean changesReplication(ArrivedRequest request) {
        return request.content() instanceof AdminRequest.TransferLeader
                || request.content() instanceof AdminRequest.ChangeNodes
                || request.content() instanceof AdminRequest.FinishUpgrade;
    }

    private void route(ArrivedRequest request) {
        boolean isForLeader =
                request.command().needsLeader() || !keepsMessages() || isPullForLeader(request) || isAhead(request);
        boolean isAccepted = !isLeaving || OneWayRequests.isUnattended(request);
        if (isForLeader && isAccepted && !leadsAndServes()) serveElsewhere(adopted(request));
        else if (isServing.getAsBoolean() && keepsMessages()) serveHere(request);
        else turnAway(request);
    }

    private boolean isPullForLeader(ArrivedRequest request) {
        if (!(request.content() instanceof Request.Pull pull) || leadsAndServes()) return false;
        if (offsets.needsValidation(pull, request)) return true;
        if (leadership.isHere()) return false;
        if (offsets.isReset(pull)) return true;
        return isServing.getAsBoolean()
                && (offsets.isTooEarly(pull) || offsets.isExpired(pull) || offsets.leavesPopped(pull))
                && leadership.leader().filter(leader -> !isDown(leader)).isPresent();
    }

    /// Returns true if the request looks up a message beyond the indexed part of the log. Only the leader can
    /// answer that, because a follower may simply not have received the message yet.
    private boolean isAhead(ArrivedRequest request) {
        return request.content() instanceof AdminRequest.ViewMessage view
                && MessageWriter.position(view.physicalOffset()) >= indexedEnd.getAsLong();
    }

    private ArrivedRequest adopted(ArrivedRequest request) {
        return elsewhere.forwarder.oneWayRequests().adopt(request);
    }

    /// Returns true if this node stores the shard's messages. A leader always does, even if its replica is being
    /// moved: it remains the leader until the new voters have caught up, which may take hours. A new replica that
    /// is being built from a snapshot counts as none.
    private boolean keepsMessages() {
        if (leadership.isHere()) return true;
        var config = context.config();
        return !isRebuilding.getAsBoolean() && config.nodes().hasReplica(context.number(), config.self());
    }

    /// Handles a request on this node. Some requests cannot be served until a new leader has committed the first
    /// record of its term. They are parked rather than rejected, because clients would not retry them.
    private void serveHere(ArrivedRequest request) {
        boolean needsSafeTerm = request.command().by() == By.LEADER_OF_SAFE_TERM || offsets.maySkipKept(request);
        boolean isTooEarly = needsSafeTerm && leadsAndServes() && !leadership.isTermSafe();
        if (isTooEarly) awaitTerm(adopted(request));
        else if (indexReads.mustWait(request)) indexReads.add(request);
        else dispatch(request);
    }

    private void serveIndexed(ArrivedRequest request) {
        if (leadsAndServes()) dispatch(request);
        else serve(request);
    }

    private void dispatch(ArrivedRequest request) {
        if (!room.admits(request)) inbox.rejectForMemory(request);
        else if (changesReplication(request)) room.enter(request, this::dispatch);
        else room.enter(request, exchange -> exchange.guard(() -> dispatch(exchange)));
    }

    private void dispatch(Exchange exchange) {
        var request = exchange.request();
        if (request.content() instanceof Request.Pull) pulledNanos = request.arrivedNanos();
        var rejection = handlers.rejection(request);
        if (rejection.isPresent()) exchange.answer(rejection.get());
        else handlers.handle(request.content(), exchange);
    }

    private boolean leadsAndServes() {
        return leadership.isHere() && isServing.getAsBoolean();
    }

    /// Rejects a request without processing it, so that the client tries another node. During shutdown, a client
    /// that supports `GO_AWAY` receives that code, because closing its connection would fail its other pending
    /// calls.
    private void turnAway(ArrivedRequest request) {
        boolean isReported =
                isLeaving && !request.isForwarded() && request.format().supportsGoAway();
        if (isReported) {
            meter.add(BrokerMetric.CLIENTS_SENT_AWAY, 1);
            request.reject(ResponseCode.GO_AWAY, "the node is shutting down; use another node");
        } else {
            meter.add(BrokerMetric.REQUESTS_TOO_EARLY, 1);
            request.giveBack(isLeaving ? "the node is shutting down" : "the node is not ready to serve");
        }
    }

    /// Forwards a request to the leader, or parks it until a leader is ready. In modes without elections, a missing
    /// leader instead results in an error that tells the operator to promote a node.
    private void serveElsewhere(ArrivedRequest arrived) {
        var request = arrived.pollingFrom(clock.nanos());
        var leader = leadership.leader();
        boolean isLost = context.config().electsLeaders() && leader.isPresent() && isDown(leader.get());
        boolean isRemote = leader.isPresent()
                && !isLost
                && !leader.get().equals(context.config().self());
        if (isRemote && request.isForwarded()) {
            // The forwarding node and this one disagree about the leader, and one of them will soon be
            // updated; a third hop would not resolve that.
            request.giveBack("node " + context.config().self() + " is not the leader of " + context.name());
        } else if (isRemote) {
            boolean knowsOffsets = context.config().electsLeaders() && isServing.getAsBoolean() && keepsMessages();
            var forwarded = knowsOffsets ? offsets.withKnownOffset(request) : request;
            elsewhere.forwarder.forward(forwarded, context.number(), leader.orElseThrow());
        } else {
            serveWithoutLeader(request);
        }
    }

    private void serveWithoutLeader(ArrivedRequest request) {
        boolean isElected = context.config().electsLeaders();
        if (leadership.isOutOfSpace()) serveWithoutSpace(request);
        else if (isElected && request.command().by() == By.PRESENT_LEADER)
            request.reject(ResponseCode.SYSTEM_BUSY, "there is currently no leader: retry shortly");
        else if (isElected && (!isLeaving || awaitsSuccessor(request))) parked.park(request);
        else if (isServing.getAsBoolean()) serveHere(request);
        else turnAway(request);
    }

    /// Rejects a request for a leader that can write nothing. A read index is still served, because no log is deleted
    /// before its node has confirmed its settings with one.
    private void serveWithoutSpace(ArrivedRequest request) {
        boolean isReadIndex = request.content() instanceof AdminRequest.ReadIndex;
        if (isReadIndex && isServing.getAsBoolean() && leadership.isTermSafe()) dispatch(request);
        else request.answer(leadership.notLeader());
    }

    /// Returns true if the request should wait for the next leader although this node is shutting down. That
    /// applies to one-way requests that this node retries on their sender's behalf, unless it is the only node.
    private boolean awaitsSuccessor(ArrivedRequest request) {
        return OneWayRequests.isAdopted(request) && context.config().members().size() > 1;
    }

    /// Called when a client's request could not be forwarded and none of its bytes were sent. It may still be
    /// served, here or by the next leader.
    public void unsent(ArrivedRequest returned, NodeId unreached) {
        var own = returned.delayed();
        if (leadsAndServes()) serveHere(own);
        else if (leadership.leader().equals(Optional.of(unreached))) serveWithoutLeader(own);
        else serveElsewhere(own);
    }

    /// Called when another node, `by`, returns a forwarded request because it is not the leader. Unless a different
    /// leader is already known, the request waits for an election. In modes without elections, the client's
    /// connection is closed instead.
    public void givenBack(ArrivedRequest own, NodeId by) {
        boolean isBehind = leadership.leader().equals(Optional.of(by));
        if (isBehind && !context.config().electsLeaders())
            own.connection().close("node " + by + " is not the leader of " + context.name());
        else unsent(own, by);
    }

    /// Returns true if the failure detector considers the member down. A failed leader remains the known leader
    /// until its successor is elected.
    private boolean isDown(NodeId member) {
        return elsewhere.detector.health(member).state() == MemberHealth.State.DOWN;
    }

    /// Parks a request until the leader has committed the first record of its term. In modes without elections that
    /// may take indefinitely, so a request that times out is passed to its handler, which reports the error.
    private void awaitTerm(ArrivedRequest request) {
        if (context.config().electsLeaders()) parked.park(request);
        else parked.park(request, this::dispatch);
    }

    /// Called when a member becomes reachable. Resumes the requests that wait to be forwarded to it.
    public void reached(NodeId member) {
        if (leadership.leader().equals(Optional.of(member))) serveParked();
    }

    /// Called when the high watermark has advanced. Resumes the requests that waited for the term's first record to
    /// commit.
    public void progressed() {
        leadership.completeChecks();
        indexReads.indexed();
        if (!parked.isEmpty() && leadsAndServes() && leadership.isTermSafe()) serveParked();
    }

    /// Resumes the parked requests once a leader is available.
    public void serveParked() {
        parked.resumeAll();
    }

    private void resume(ArrivedRequest request) {
        if (leadsAndServes()) serveHere(request);
        else serveElsewhere(request);
    }
}
