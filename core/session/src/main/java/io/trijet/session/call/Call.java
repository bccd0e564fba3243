// SPDX-License-Identifier: Apache-2.0
package io.trijet.session.call;

import com.google.protobuf.MessageLite;
import io.trijet.environment.Lane;
import io.trijet.grpc.wire.Code;
import io.trijet.grpc.wire.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// One call of a client, from its headers to its single response. Owned by the session lane.
///
/// Its steps are guarded: if one throws, the call fails with an error.
public final class Call {
    /// The timeout assumed for a client that sends no deadline. It is also the default of all official clients.
    public static final long DEFAULT_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(3);

    /// The maximum timeout of a call, regardless of the client's deadline.
    private static final long MAX_TIMEOUT_NANOS = TimeUnit.MINUTES.toNanos(1);

    /// The part of the timeout that is reserved for the response to reach the client.
    private static final long RESPONSE_MARGIN_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private static final Status FAILED = Statuses.of(Code.INTERNAL_SERVER_ERROR, "internal error; see the node's log");

    private final SessionLane lane;
    private final Method method;
    private final Caller caller;
    private final long deadlineNanos;
    private final long beganNanos;
    private final Responder responder;
    private final List<Runnable> whenOver = new ArrayList<>();
    /// The tasks that make this call's requests to the broker stop waiting.
    private final List<Runnable> hangUps = new ArrayList<>();

    private Runnable whenCutOff = () -> {};
    private @Nullable Runnable whenSettled;
    /// The number of requests that the broker has for this call.
    private int submittedCount;

    /// How long the call waited before its headers were read. Written before the call reaches the lane.
    private long waitedNanos;

    private boolean isOver;
    private boolean isCancelled;
    private boolean isHurried;

    /// Creates a call whose timeout starts now. May be called from any thread.
    public Call(SessionLane lane, Method method, Caller caller, OptionalLong timeoutNanos, Responder responder) {
        this.lane = lane;
        this.method = method;
        this.caller = caller;
        this.responder = responder;
        beganNanos = lane.nanos();
        deadlineNanos = beganNanos
                + Math.min(timeoutNanos.orElse(DEFAULT_TIMEOUT_NANOS), MAX_TIMEOUT_NANOS)
                - RESPONSE_MARGIN_NANOS;
    }

    public Method method() {
        return method;
    }

    public Caller caller() {
        return caller;
    }

    /// Returns the time left to send a response that reaches the client before its deadline.
    public long leftNanos() {
        return deadlineNanos - lane.nanos();
    }

    /// Returns whether the client's deadline has passed, even if no cancellation has arrived yet.
    public boolean isTooLate() {
        return leftNanos() < -RESPONSE_MARGIN_NANOS;
    }

    /// Returns the call's total timeout. Thread-safe.
    public long timeoutNanos() {
        return deadlineNanos + RESPONSE_MARGIN_NANOS - beganNanos;
    }

    /// Records how long ago the client started the call, so that `isRunningOut` includes the time that the call was
    /// queued before this node read it.
    public void noteWait(long nanos) {
        waitedNanos = Math.max(0, nanos - (lane.nanos() - beganNanos));
    }

    /// Returns whether two thirds of the call's timeout have elapsed.
    public boolean isRunningOut() {
        return 3 * (leftNanos() - waitedNanos) < deadlineNanos - beganNanos;
    }

    /// Returns whether the call has been completed or cancelled.
    public boolean isOver() {
        return isOver;
    }

    /// Returns whether the call is over, and the broker has none of its requests.
    boolean isSettled() {
        return isOver && submittedCount == 0;
    }

    // ---- steps

    /// Runs a step immediately, and fails the call if it throws. May be called from any thread if the step touches
    /// no state owned by the lane.
    public void guard(Runnable step) {
        if (!lane.run(step)) lane.post(() -> reject(FAILED));
    }

    /// Runs a step on the session lane (single-threaded executor), and fails the call if the step throws.
    /// Thread-safe.
    public void post(Runnable step) {
        lane.lane().post(() -> guard(step));
    }

    /// Posts the step that handles a client request, or rejects the call as busy if the lane's queue is full.
    /// Thread-safe.
    public void offer(Runnable step) {
        if (!lane.lane().offer(() -> guard(step)))
            post(() -> reject(Code.TOO_MANY_REQUESTS, "[OVERLOAD] the broker is busy; try again"));
    }

    public Lane.Timer after(long delayNanos, Runnable step) {
        return lane.lane().at(lane.nanos() + delayNanos, () -> guard(step));
    }

    /// Runs `then` when the call is completed or cancelled, or immediately if it has already ended.
    public void whenOver(Runnable then) {
        if (isOver) then.run();
        else whenOver.add(then);
    }

    /// Runs `hangUp` when the call ends or is hurried, or immediately if it has already ended.
    void whenUnwanted(Runnable hangUp) {
        if (isOver) hangUp.run();
        else hangUps.add(hangUp);
    }

    /// Removes a task that was added with `whenUnwanted`.
    void forget(Runnable hangUp) {
        hangUps.remove(hangUp);
    }

    /// Ends a long poll early: the requests that wait at the broker are withdrawn, and then submitted again.
    public void hurry() {
        isHurried = true;
        hangUp();
    }

    /// Returns whether the call must not wait for messages any more.
    public boolean isHurried() {
        return isHurried;
    }

    private void hangUp() {
        hangUps.forEach(Runnable::run);
        hangUps.clear();
    }

    /// Sets the single listener that runs once the call is over and the broker has none of its requests.
    public void whenSettled(Runnable then) {
        assert whenSettled == null : "a second listener: " + method;
        whenSettled = then;
        notifyIfSettled();
    }

    /// Notes a request to the broker. Exactly one call of `onResult` must follow.
    void onSubmitted() {
        submittedCount++;
    }

    /// Runs the step that handles a request's result, and which may submit the next request.
    void onResult(Runnable step) {
        submittedCount--;
        guard(step);
        notifyIfSettled();
    }

    private void notifyIfSettled() {
        var then = whenSettled;
        if (then == null || !isSettled()) return;
        whenSettled = null;
        then.run();
    }

    /// Sets the single listener that runs if the client does not receive the complete response.
    public void whenCutOff(Runnable then) {
        whenCutOff = then;
    }

    // ---- responses

    /// Sends a message on the response stream, and leaves the stream open.
    public void send(MessageLite message) {
        if (!isOver) responder.send(message);
    }

    public void readNext() {
        if (!isOver) responder.readNext();
    }

    /// Returns the request's memory to the transport, so that sends do not wait for the end of a long call.
    public void releaseRequest() {
        responder.releaseRequest();
    }

    public void answer(MessageLite response) {
        answer(List.of(response));
    }

    public void answer(List<? extends MessageLite> parts) {
        if (isOver) return;
        responder.finish(parts);
        end();
    }

    public void reject(Code code, String why) {
        reject(Statuses.of(code, why));
    }

    /// Ends the call with this error status.
    public void reject(Status status) {
        if (isOver) return;
        method.reject(responder, status);
        end();
    }

    /// Cancels the call because the client has abandoned it or the response could not be sent.
    public void cancel() {
        if (isCancelled) return;
        isCancelled = true;
        end();
        whenCutOff.run();
    }

    private void end() {
        if (isOver) return;
        isOver = true;
        hangUp();
        whenOver.forEach(Runnable::run);
        whenOver.clear();
        notifyIfSettled();
    }
}
