// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.request;

import io.trijet.environment.Connection;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Request;
import io.trijet.protocol.Response;
import io.trijet.protocol.Result;
import io.trijet.shard.append.AppendOutcome;
import io.trijet.storage.Log.LogView;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// One request and its single response.
///
/// Owned by the shard's lane. `answer` or `abandon` is called once; the response to a one-way request is dropped.
public final class Exchange {
    private ArrivedRequest request;
    private final ResponseWriter answers;
    private final Consumer<ArrivedRequest> again;
    private final RequestGuard guard;
    private boolean answered;
    /// The answer has left, or the request has gone elsewhere.
    private boolean isComplete;
    /// A step threw. Its handler may still hold the exchange: what it answers later is dropped.
    private boolean isFailed;

    /// Null unless the request is accounted for there.
    private @Nullable RequestMemory memory;
    /// Null unless the handler holds something for the response.
    private @Nullable Runnable whenEnded;

    /// `again` asks this node the same once more.
    public Exchange(
            ArrivedRequest request, ResponseWriter answers, Consumer<ArrivedRequest> again, RequestGuard guard) {
        this.guard = guard;
        this.request = request;
        this.answers = answers;
        this.again = again;
    }

    /// Runs a step of this request. If it throws, the request is answered with an error (see `RequestGuard`), and the
    /// result is false.
    public boolean guard(Runnable step) {
        boolean isDone = guard.run(request.command(), step);
        if (!isDone) fail();
        return isDone;
    }

    /// Accounts for the request until it is answered, unless it is already.
    public void holdIn(RequestMemory account) {
        if (answered) return;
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

    /// Runs one step for several requests of a shard, at least one. If it throws, all of them fail.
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

    /// Sends the answer; what one pass of the lane answers on a connection leaves together.
    public void answer(Result result) {
        if (markAnswered() && !request.isOneWay()) answers.send(request, result);
        isComplete = true;
    }

    /// Sends an answer whose body is stored bytes, back to back. Takes over the views and closes them when
    /// their bytes have left.
    public void answer(Response response, List<LogView> body) {
        if (markAnswered() && !request.isOneWay()) answers.send(request, response, body);
        else body.forEach(LogView::close);
        isComplete = true;
    }

    /// `remark` is shown to users: say what is wrong and what to do.
    public void reject(int responseCode, String remark) {
        answer(Response.reject(responseCode, remark));
    }

    /// Rejects the request if there is a `fault`, and returns whether it did.
    public boolean rejectIfPresent(int responseCode, Optional<String> fault) {
        fault.ifPresent(why -> reject(responseCode, why));
        return fault.isPresent();
    }

    /// The outcome is unknown: closes the connection, so that the client asks elsewhere.
    public void abandon(String why) {
        if (markAnswered() && !request.isOneWay()) connection().close(why);
        isComplete = true;
    }

    /// Routes the request again as if it had just arrived, because the node that may serve it has changed. Only for
    /// requests that need no body, and that were not executed or are repeatable.
    public void askAgain() {
        if (markAnswered()) again.accept(request.withBody(Response.NO_BODY));
        isComplete = true;
    }

    /// Ends an exchange that stored something which counts even if it is not safe yet; `answer` sends that
    /// response. `whenLost` is the reason to give if the outcome is unknown.
    public void endStored(AppendOutcome outcome, String whenLost, Runnable answer) {
        switch (outcome) {
            case SAFE, NO_REPLICA, REPLICA_TIMEOUT, FLUSH_TIMEOUT -> guard(answer);
            case UNKNOWN -> abandon(whenLost);
        }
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

    /// The bytes of its body are valid during the handler's call only.
    public ArrivedRequest request() {
        return request;
    }

    /// False if the request has failed, and was answered then.
    private boolean markAnswered() {
        if (isFailed) return false;
        assert !answered : "answered twice: " + request.command() + " of " + request.remote();
        answered = true;
        release();
        return true;
    }
}
