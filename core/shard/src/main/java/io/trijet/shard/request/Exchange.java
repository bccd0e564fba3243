// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.request;

import io.trijet.environment.Connection;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Request;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.Result;
import io.trijet.shard.append.AppendOutcome;
import io.trijet.storage.Log.LogView;
import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// One request and its single response.
///
/// Owned by the shard's lane. `answer` or `abandon` is called once; the response to a one-way request is dropped.
public final class Exchange {
    private ArrivedRequest request;
    private final ResponseWriter responses;
    private final Consumer<ArrivedRequest> resubmit;
    private final RequestGuard guard;
    private final PausedRequests paused;
    private boolean answered;
    /// True once the response has been sent, or the request has been abandoned or rerouted.
    private boolean isComplete;
    /// True if processing the request threw an exception. The handler may still hold the exchange; any later
    /// response is dropped.
    private boolean isFailed;

    /// The account that the request's memory is charged to; null if none.
    private @Nullable RequestMemory memory;
    /// The task that releases the handler's resources when the exchange ends; null if none.
    private @Nullable Runnable whenEnded;

    /// Creates an exchange. `resubmit` resubmits the request to this node.
    public Exchange(
            ArrivedRequest request,
            ResponseWriter responses,
            Consumer<ArrivedRequest> resubmit,
            RequestGuard guard,
            PausedRequests paused) {
        this.paused = paused;
        this.guard = guard;
        this.request = request;
        this.responses = responses;
        this.resubmit = resubmit;
    }

    /// Runs a step of this request. If the step throws, sends an error response (see `RequestGuard`) and returns
    /// false.
    public boolean guard(Runnable step) {
        boolean isDone = guard.run(request.command(), step);
        if (!isDone) fail();
        return isDone;
    }

    /// Returns a new sequence of steps that may wait for the disk. The request must not have had any effect before
    /// its last read, because it may be routed again.
    public RequestSteps steps() {
        return paused.stepsOf(this);
    }

    boolean isHeld() {
        return memory != null;
    }

    /// Charges the request to `account` until the response is sent. Does nothing if it has already been sent, or if
    /// the request is already charged.
    public void holdIn(RequestMemory account) {
        if (answered || isHeld()) return;
        memory = account;
        account.hold(request);
    }

    /// Sets the one task that runs when the exchange ends, in whatever way.
    public void whenEnded(Runnable task) {
        assert !answered && whenEnded == null : "too late, or a second task: " + request.command();
        whenEnded = task;
    }

    private void release() {
        if (memory != null) memory.release(request);
        memory = null;
        if (whenEnded != null) whenEnded.run();
        whenEnded = null;
    }

    /// Runs a processing step shared by one or more requests of the same shard. If it throws, all of them fail.
    public static void guardAll(List<Exchange> exchanges, Runnable step) {
        if (!exchanges.getFirst().guard(step)) exchanges.forEach(Exchange::fail);
    }

    private void fail() {
        if (isComplete || isFailed) return;
        isFailed = true;
        release();
        if (!answered) request.answer(RequestGuard.FAILED);
        else if (!request.isOneWay())
            connection().close("sending a response failed, and part of it may have been sent");
        answered = true;
    }

    /// Sends the response. All responses on a connection during one event loop iteration are flushed together.
    public void answer(Result result) {
        if (markAnswered() && !request.isOneWay()) responses.send(request, result);
        isComplete = true;
    }

    /// Sends a response whose body is the concatenation of the log views. Takes ownership of the views, and closes
    /// them once their bytes are sent.
    public void answer(Response response, List<LogView> body) {
        if (markAnswered() && !request.isOneWay()) responses.send(request, response, body);
        else body.forEach(LogView::close);
        isComplete = true;
    }

    /// Sends an error response. `remark` is shown to users, and should state the problem and the remedy.
    public void reject(int responseCode, String remark) {
        answer(Response.reject(responseCode, remark));
    }

    /// Rejects the request if `fault` holds an error message. Returns true if it was rejected.
    public boolean rejectIfPresent(int responseCode, Optional<String> fault) {
        fault.ifPresent(why -> reject(responseCode, why));
        return fault.isPresent();
    }

    /// Ends a request whose outcome is unknown by closing the connection, so that the client retries elsewhere.
    public void abandon(String why) {
        if (markAnswered() && !request.isOneWay()) connection().close(why);
        isComplete = true;
    }

    /// Routes the request again as if it had just arrived, because the node that may serve it has changed. Only for
    /// requests that need no body, and that were not executed or are repeatable.
    public void reroute() {
        reroute(Response.NO_BODY);
    }

    /// Routes the request again like `reroute()`, with a body that replaces the one it arrived with.
    public void reroute(MemorySegment body) {
        if (markAnswered()) resubmit.accept(request.withBody(body));
        isComplete = true;
    }

    /// Completes a request for which it is enough that the write is stored on this node. Runs `answer` to send the
    /// response, even if the write is not committed yet. If leadership was lost and the outcome is unknown, closes
    /// the connection instead, giving `whenLost` as the reason.
    public void endStored(AppendOutcome outcome, String whenLost, Runnable answer) {
        switch (outcome) {
            case SAFE, NO_REPLICA, REPLICA_TIMEOUT, FLUSH_TIMEOUT -> guard(answer);
            case UNKNOWN -> abandon(whenLost);
        }
    }

    /// Completes a request whose success the next leader must not undo. Like `endStored`, but responds with an
    /// error unless the write is committed.
    public void endCommitted(AppendOutcome outcome, String whenLost, Runnable answer) {
        endStored(outcome, whenLost, outcome == AppendOutcome.SAFE ? answer : this::rejectUncommitted);
    }

    /// Sends the error for a write that this node has stored, and that may or may not be committed later.
    public void rejectUncommitted() {
        reject(ResponseCode.SERVICE_NOT_AVAILABLE, "stored on this node, but not yet fsynced or replicated; try again");
    }

    /// Frees the request's frame before a long wait: see `ArrivedRequest.reducedTo`.
    public void keepOnly(Request content, Fields fields) {
        request = request.reducedTo(content, fields);
    }

    public boolean isAnswered() {
        return answered;
    }

    public Connection connection() {
        return request.connection();
    }

    /// Returns the request. Its body is valid only during the handler's call.
    public ArrivedRequest request() {
        return request;
    }

    /// Marks the exchange as having a response. Returns false if it has already failed with an error response.
    private boolean markAnswered() {
        if (isFailed) return false;
        assert !answered : "answered twice: " + request.command() + " of " + request.remote();
        answered = true;
        release();
        return true;
    }
}
