// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.request;

import io.trijet.cluster.config.Limit;
import io.trijet.environment.Connection;
import io.trijet.environment.MemoryAccount;
import io.trijet.environment.Scope;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Request;
import io.trijet.protocol.Response;
import io.trijet.protocol.Result;
import io.trijet.storage.Log.LogView;
import java.lang.foreign.MemorySegment;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// One request from its arrival at a shard to its single response. It owns the request's memory, and offers every way
/// to wait:
///
/// | to wait for | use |
/// |---|---|
/// | the disk, the lane's other work or a delay, before the request has had any effect | `steps` |
/// | a callback | `resuming`, `await` |
/// | the lane's other work, at any time | `yieldThen` |
/// | a write | `Completion` |
/// | an event that many requests await, with a deadline | `WaitQueue` |
///
/// The request is charged until it ends, and is ended when its shard closes. `answer`, `abandon` or `reroute` is called
/// once; the response to a one-way request is dropped. Owned by the shard's lane.
public final class Exchange {
    /// The time after which clients give up on a poll that was not to wait for messages.
    private static final long CLIENT_TIMEOUT_NANOS = Duration.ofSeconds(10).toNanos();

    private enum State {
        OPEN,
        /// The response is being sent.
        ANSWERING,
        /// The response has been sent, or the request has been abandoned or rerouted.
        COMPLETE,
        /// The request has ended without its handler, which may still hold the exchange. Its response is dropped.
        CUT_OFF
    }

    final WaitingRoom room;
    /// The request's place in a queue; null if it waits in none.
    WaitQueue<?, ?>.@Nullable Entry entry;

    private ArrivedRequest request;
    private State state = State.OPEN;
    /// The account that the request is charged to; null until it waits, and after its end.
    private @Nullable RequestMemory memory;
    /// The heap size of a request that keeps only a part of itself; 0 if `RequestMemory` counts all of it.
    private int declaredBytes;
    /// The heap size of the request's latest wait.
    private int waitBytes;
    /// The neighbours in the room's list of charged exchanges.
    private @Nullable Exchange older;

    private @Nullable Exchange newer;
    /// The task that releases the handler's resources when the exchange ends; null if none.
    private @Nullable Runnable whenEnded;

    Exchange(ArrivedRequest request, WaitingRoom room) {
        this.request = request;
        this.room = room;
    }

    // ---- Waiting

    /// Runs a step of this request. If the step throws, sends an error response (see `RequestGuard`) and returns
    /// false.
    public boolean guard(Runnable step) {
        boolean isDone = room.guard.run(request.command(), step);
        if (!isDone) fail();
        return isDone;
    }

    /// Runs a processing step shared by one or more requests of the same shard. If it throws, all of them fail.
    public static void guardAll(List<Exchange> exchanges, Runnable step) {
        if (!exchanges.getFirst().guard(step)) exchanges.forEach(Exchange::fail);
    }

    /// Returns a new sequence of steps that may wait for the disk. The request must not have had any effect before
    /// its last read, because it may be routed again.
    public RequestSteps steps() {
        return room.steps.ofClient(this);
    }

    /// Returns a callback, to be called on the shard's lane, that continues the request with `next` under its guard.
    /// It does nothing if the request has ended. A request that only the leader serves is rejected instead if the
    /// present term has ended by then.
    public Runnable resuming(Runnable next) {
        var scope = room.scopeOf(request);
        return () -> resume(scope, next);
    }

    /// Returns a callback with an argument, like `resuming(Runnable)`.
    public <T extends @Nullable Object> Consumer<T> resumingWith(Consumer<T> next) {
        var scope = room.scopeOf(request);
        return value -> resume(scope, () -> next.accept(value));
    }

    /// Starts an operation that calls back for success or failure, such as `Replication.confirmLead`, and continues
    /// with `then` or `otherwise`. The latter decides the response to a loss of leadership.
    public void await(BiConsumer<Runnable, Runnable> operation, Runnable then, Runnable otherwise) {
        var scope = room.scopeOf(request);
        var shard = room.context.lane();
        operation.accept(() -> resume(shard, scope.isOpen() ? then : otherwise), () -> resume(shard, otherwise));
    }

    /// Continues the request after the lane's other work, like `resuming`.
    public void yieldThen(Runnable next) {
        room.context.lane().yieldThen(resuming(next));
    }

    /// Runs `whenDue` under the request's guard after a delay, unless the request has ended by then.
    public void expireAfter(long nanos, Runnable whenDue) {
        if (!isAnswered()) whenEnded(room.context.after(nanos, () -> guard(whenDue))::cancel);
    }

    /// Returns the time at which the sender of a poll no longer awaits the response, if the poll is held for messages
    /// until `heldUntilNanos` at most.
    public long timeoutNanos(long heldUntilNanos) {
        long patienceNanos =
                request.isForwarded() ? room.context.config().limits().get(Limit.REQUEST_BUDGET) : CLIENT_TIMEOUT_NANOS;
        long earliestNanos = request.arrivedNanos() + patienceNanos;
        return heldUntilNanos - earliestNanos > 0 ? heldUntilNanos : earliestNanos;
    }

    private void resume(Scope scope, Runnable next) {
        if (isAnswered()) return;
        if (scope.isOpen()) guard(next);
        else answer(room.leadership.notLeader());
    }

    // ---- Memory

    /// Charges a poll to the account for `reason`, with `moreBytes` for the wait itself. If that has no room, changes
    /// nothing and leaves the response to the caller.
    public Optional<Response> admit(WaitReason reason, int moreBytes) {
        var target = room.accountOf(reason);
        var account = target.account();
        long growth = target.equals(memory) ? moreBytes - waitBytes : heapBytes() + moreBytes;
        if (growth > 0 && !account.admits(growth))
            return Optional.of(Response.reject(reason.rejectionCode, account.reject()));
        chargeTo(target, moreBytes);
        return Optional.empty();
    }

    /// Charges a poll to the account for `reason` even if that has no room, because it can no longer be rejected.
    public void chargeFor(WaitReason reason) {
        chargeTo(room.accountOf(reason), 0);
    }

    /// Returns a new charge to `account` for what the handler retains, which is released when the request ends.
    public Charge retainIn(MemoryAccount account) {
        var charge = new Charge(account);
        whenEnded(charge::release);
        return charge;
    }

    /// Frees a poll's frame before a long wait: see `ArrivedRequest.reducedTo`. `heapBytes` is the size of the rest
    /// and of the handler's state, with which the poll is charged from now on.
    public void keepOnly(Request content, Fields fields, int heapBytes) {
        assert request.isPoll() && entry == null && heapBytes > 0 : request.command() + " with " + heapBytes + " bytes";
        if (memory != null) release(memory);
        request = request.reducedTo(content, fields);
        declaredBytes = heapBytes;
        if (memory != null) hold(memory);
    }

    /// Returns the heap size with which the request is charged, without its wait.
    long heapBytes() {
        return declaredBytes > 0 ? declaredBytes : RequestMemory.totalBytes(request);
    }

    void ensureCharged() {
        if (memory != null || isAnswered()) return;
        if (RequestMemory.isRelayed(request)) declaredBytes = (int) RequestMemory.headBytes(request);
        chargeTo(room.accountOf(request), 0);
    }

    /// Moves the request's one charge to `target`.
    void chargeTo(RequestMemory target, int moreBytes) {
        if (isAnswered() || (target.equals(memory) && moreBytes == waitBytes)) return;
        if (memory == null) link();
        else release(memory);
        memory = target;
        waitBytes = moreBytes;
        hold(target);
    }

    private void hold(RequestMemory account) {
        if (declaredBytes == 0) account.hold(request);
        if (declaredBytes + waitBytes > 0) account.account().reserve((long) declaredBytes + waitBytes);
    }

    private void release(RequestMemory account) {
        if (declaredBytes == 0) account.release(request);
        if (declaredBytes + waitBytes > 0) account.account().release((long) declaredBytes + waitBytes);
    }

    private void link() {
        older = room.newest;
        if (older != null) older.newer = this;
        room.newest = this;
    }

    private void unlink() {
        if (older != null) older.newer = newer;
        if (newer != null) newer.older = older;
        else room.newest = older;
        older = null;
        newer = null;
    }

    // ---- Ending

    /// Runs `task` when the exchange ends in whatever way, or now if it has.
    public void whenEnded(Runnable task) {
        var earlier = whenEnded;
        if (isAnswered()) task.run();
        else if (earlier == null) whenEnded = task;
        else
            whenEnded = () -> {
                earlier.run();
                task.run();
            };
    }

    /// Sends the response. All responses on a connection during one event loop iteration are flushed together.
    public void answer(Result result) {
        if (markAnswered() && !request.isOneWay()) room.responses.send(request, result);
        complete();
    }

    /// Sends a response whose body is the concatenation of the log views. Takes ownership of the views, and closes
    /// them once their bytes are sent.
    public void answer(Response response, List<LogView> body) {
        if (markAnswered() && !request.isOneWay()) room.responses.send(request, response, body);
        else body.forEach(LogView::close);
        complete();
    }

    /// Sends an error response. `remark` is shown to users, and should state the problem and the remedy.
    public void reject(int responseCode, String remark) {
        answer(Response.reject(responseCode, remark));
    }

    /// Sends the rejection if there is one, and returns true if so.
    public boolean rejectIfPresent(Optional<Response> rejection) {
        rejection.ifPresent(this::answer);
        return rejection.isPresent();
    }

    /// Ends a request whose outcome is unknown by closing the connection, so that the client retries elsewhere.
    public void abandon(String why) {
        if (markAnswered() && !request.isOneWay()) connection().close(why);
        complete();
    }

    /// Routes the request again as if it had just arrived, because the node that may serve it has changed. Only for
    /// requests that need no body, and that were not executed or are repeatable.
    public void reroute() {
        reroute(Response.NO_BODY);
    }

    /// Routes the request again like `reroute()`, with a body that replaces the one it arrived with.
    public void reroute(MemorySegment body) {
        if (markAnswered()) room.resubmit(request.withBody(body));
        complete();
    }

    /// Ends the exchange of a request that has not been handled, and returns that request to be routed.
    public ArrivedRequest withdraw() {
        boolean wasOpen = markAnswered();
        assert wasOpen : "withdrawn after its end: " + request.command();
        complete();
        return request;
    }

    /// Returns true once the request has ended in whatever way.
    public boolean isAnswered() {
        return state != State.OPEN;
    }

    public Connection connection() {
        return request.connection();
    }

    /// Returns the request. Its body is valid only during the handler's call.
    public ArrivedRequest request() {
        return request;
    }

    /// Returns the next exchange in the room's list.
    @Nullable
    Exchange older() {
        return older;
    }

    /// Ends a request whose sender has disconnected.
    void drop() {
        end(State.CUT_OFF);
        request.drop();
    }

    /// Ends a request that its shard cannot serve any more. A poll is not left to a client that overlooks a close.
    void cutOff(String why) {
        end(State.CUT_OFF);
        if (request.isOneWay()) return;
        if (request.isPoll() && !request.isForwarded()) request.giveBack(why);
        else connection().close(why);
    }

    private void fail() {
        var before = state;
        if (before == State.COMPLETE || before == State.CUT_OFF) return;
        end(State.CUT_OFF);
        if (before == State.OPEN) request.answer(RequestGuard.FAILED);
        else if (!request.isOneWay())
            connection().close("sending a response failed, and part of it may have been sent");
    }

    /// Marks the exchange as having a response. Returns false if it was cut off, so that the response is dropped.
    private boolean markAnswered() {
        if (state == State.CUT_OFF) return false;
        assert state == State.OPEN : "answered twice: " + request.command() + " of " + request.remote();
        end(State.ANSWERING);
        return true;
    }

    private void complete() {
        if (state == State.ANSWERING) state = State.COMPLETE;
    }

    private void end(State last) {
        state = last;
        if (entry != null) entry.end();
        if (memory != null) {
            release(memory);
            unlink();
        }
        memory = null;
        var task = whenEnded;
        whenEnded = null;
        if (task != null) task.run();
    }
}
