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

/// One call of a client, from its headers to its single response. Owned by the session lane.
///
/// Its steps are guarded: if one throws, the call fails with an error.
public final class Call {
    /// A client that names no deadline gives up after this time. It is also the default of all official clients.
    public static final long USUAL_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(3);

    /// No call is worked on for longer, whatever its deadline.
    private static final long MAX_TIMEOUT_NANOS = TimeUnit.MINUTES.toNanos(1);

    /// Left for the answer's way.
    private static final long WAY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private static final Status FAILED = Statuses.of(Code.INTERNAL_SERVER_ERROR, "internal error; see the node's log");

    private final SessionLane lane;
    private final Method method;
    private final Caller caller;
    private final long deadlineNanos;
    private final long beganNanos;
    private final Responder responder;
    private final List<Runnable> whenOver = new ArrayList<>();
    private Runnable whenCutOff = () -> {};

    /// Written before the call reaches the lane.
    private long waitedNanos;

    private boolean isOver;
    private boolean isCancelled;

    /// Any thread.
    public Call(SessionLane lane, Method method, Caller caller, OptionalLong timeoutNanos, Responder responder) {
        this.lane = lane;
        this.method = method;
        this.caller = caller;
        this.responder = responder;
        beganNanos = lane.nanos();
        deadlineNanos = beganNanos + Math.min(timeoutNanos.orElse(USUAL_TIMEOUT_NANOS), MAX_TIMEOUT_NANOS) - WAY_NANOS;
    }

    public Method method() {
        return method;
    }

    public Caller caller() {
        return caller;
    }

    /// How long an answer is still of use.
    public long leftNanos() {
        return deadlineNanos - lane.nanos();
    }

    /// Whether the client has given up by now, although this node may not have noticed.
    public boolean isTooLate() {
        return leftNanos() < -WAY_NANOS;
    }

    /// The time that its client gave it. Any thread.
    public long timeoutNanos() {
        return deadlineNanos + WAY_NANOS - beganNanos;
    }

    /// Notes that its client made the call so long ago, which may be before its headers were read.
    public void noteWait(long nanos) {
        waitedNanos = Math.max(0, nanos - (lane.nanos() - beganNanos));
    }

    /// Whether two thirds of its time have passed.
    public boolean isRunningOut() {
        return 3 * (leftNanos() - waitedNanos) < deadlineNanos - beganNanos;
    }

    /// Whether it is answered or cancelled.
    public boolean isOver() {
        return isOver;
    }

    // ---- its steps

    /// Runs a step at once. Any thread, if the step touches nothing that the lane owns.
    public void guard(Runnable step) {
        if (!lane.run(step)) lane.post(() -> reject(FAILED));
    }

    /// Any thread.
    public void post(Runnable step) {
        lane.lane().post(() -> guard(step));
    }

    /// The same for a request of the client, which is rejected if the lane is full.
    public void offer(Runnable step) {
        if (!lane.lane().offer(() -> guard(step)))
            post(() -> reject(Code.TOO_MANY_REQUESTS, "[OVERLOAD] the broker is busy; try again"));
    }

    public Lane.Timer after(long delayNanos, Runnable step) {
        return lane.lane().at(lane.nanos() + delayNanos, () -> guard(step));
    }

    /// Runs `then` when the call is answered or cancelled, at once if it is.
    public void whenOver(Runnable then) {
        if (isOver) then.run();
        else whenOver.add(then);
    }

    /// Removes a listener of `whenOver`.
    void forget(Runnable then) {
        whenOver.remove(then);
    }

    /// Runs `then` if the client does not get the whole answer. One listener.
    public void whenCutOff(Runnable then) {
        whenCutOff = then;
    }

    // ---- its answer

    /// On a stream, which stays open.
    public void send(MessageLite message) {
        if (!isOver) responder.send(message);
    }

    public void readNext() {
        if (!isOver) responder.readNext();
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

    /// Answers with nothing but this status.
    public void reject(Status status) {
        if (isOver) return;
        method.reject(responder, status);
        end();
    }

    /// The client has hung up, or its answer could not be sent.
    public void cancel() {
        if (isCancelled) return;
        isCancelled = true;
        end();
        whenCutOff.run();
    }

    private void end() {
        if (isOver) return;
        isOver = true;
        whenOver.forEach(Runnable::run);
        whenOver.clear();
    }
}
