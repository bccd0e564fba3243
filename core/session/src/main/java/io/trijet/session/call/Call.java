// SPDX-License-Identifier: Apache-2.0
package io.trijet.session.call;

import com.google.protobuf.MessageLite;
import io.trijet.environment.Lane;
import io.trijet.environment.MemoryAccount;
import io.trijet.grpc.wire.Code;
import io.trijet.grpc.wire.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// One call of a client, from its headers to its single response. Owned by the session lane.
///
/// Its steps are guarded: if one throws, the call fails with an error.
///
/// A call is charged to the memory budget from the decoding of its request until it is *settled*: it is over, and the
/// last of its steps has run. The transport counts only open streams, so calls that their clients cancel and retry
/// during a stall would otherwise fill the heap. Every wait goes through `post`, `offer`, `after` or `await`.
public final class Call {
    /// The timeout assumed for a client that sends no deadline. It is also the default of all official clients.
    public static final long DEFAULT_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(3);

    /// The maximum timeout of a call, regardless of the client's deadline.
    private static final long MAX_TIMEOUT_NANOS = TimeUnit.MINUTES.toNanos(1);

    /// The part of the timeout that is reserved for the response to reach the client.
    private static final long RESPONSE_MARGIN_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private static final Status FAILED = Statuses.of(Code.INTERNAL_SERVER_ERROR, "internal error; see the node's log");

    private record Charge(MemoryAccount account, long bytes) {}

    private final SessionLane lane;
    private final Method method;
    private final Caller caller;
    private final long deadlineNanos;
    private final long beganNanos;
    private final Responder responder;
    private final List<Runnable> whenOver = new ArrayList<>();
    /// The tasks that make this call's requests to the broker stop waiting.
    private final List<Runnable> hangUps = new ArrayList<>();

    /// The number of steps that are posted, scheduled or await a result.
    private final AtomicInteger dueCount = new AtomicInteger();

    private final AtomicReference<@Nullable Charge> charge = new AtomicReference<>();

    private Runnable whenCutOff = () -> {};
    private @Nullable Runnable whenSettled;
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

    // ---- memory

    /// Charges the call to `account` until it is settled, in place of any earlier charge. Thread-safe; another thread
    /// must then post or offer a step.
    public void chargeTo(MemoryAccount account, long bytes) {
        account.reserve(bytes);
        replaceCharge(new Charge(account, bytes));
    }

    private void replaceCharge(@Nullable Charge next) {
        var previous = charge.getAndSet(next);
        if (previous != null) previous.account.release(previous.bytes);
    }

    /// Sets the single listener that runs once the call is settled.
    public void whenSettled(Runnable then) {
        assert whenSettled == null : "a second listener: " + method;
        whenSettled = then;
        settleIfIdle();
    }

    private void settleIfIdle() {
        if (!isOver || dueCount.get() > 0) return;
        replaceCharge(null);
        var then = whenSettled;
        whenSettled = null;
        if (then != null) then.run();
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
        lane.lane().post(new DueStep(step));
    }

    /// Posts the step that handles a client request, or rejects the call as busy if the lane's queue is full.
    /// Thread-safe.
    public void offer(Runnable step) {
        var due = new DueStep(step);
        if (lane.lane().offer(due)) return;
        due.step = () -> reject(Code.TOO_MANY_REQUESTS, "[OVERLOAD] the broker is busy; try again");
        lane.lane().post(due);
    }

    public Lane.Timer after(long delayNanos, Runnable step) {
        var due = new DueStep(step);
        var timer = lane.lane().at(lane.nanos() + delayNanos, due);
        return () -> {
            timer.cancel();
            due.end();
        };
    }

    /// Starts an operation, and runs `step` with its result. Unless `operation` throws, it must call the callback that
    /// it is given exactly once, on the session lane.
    public <T> void await(Consumer<Consumer<T>> operation, Consumer<T> step) {
        var due = new DueStep(() -> {});
        boolean hasStarted = false;
        try {
            operation.accept(result -> {
                due.step = () -> step.accept(result);
                due.run();
            });
            hasStarted = true;
        } finally {
            if (!hasStarted) due.end();
        }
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

    /// Sets the single listener that runs if the client does not receive the complete response.
    public void whenCutOff(Runnable then) {
        whenCutOff = then;
    }

    // ---- responses

    /// Sends a message on the response stream, and leaves the stream open.
    public void send(MessageLite message) {
        if (!isOver) responder.send(message);
    }

    /// Ends the charge for a stream's request, and has the transport read the next one.
    public void readNext() {
        if (isOver) return;
        replaceCharge(null);
        responder.readNext();
    }

    /// Ends the charge for the request and returns its room to the transport, so that sends do not wait for the end
    /// of a long call. A caller that keeps the request charges it again.
    public void releaseRequest() {
        replaceCharge(null);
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
        settleIfIdle();
    }

    /// A step that keeps the call from settling until it has run or is cancelled.
    private final class DueStep implements Runnable {
        private Runnable step;
        private boolean isEnded;

        DueStep(Runnable step) {
            this.step = step;
            dueCount.incrementAndGet();
        }

        @Override
        public void run() {
            guard(step);
            end();
        }

        void end() {
            if (isEnded) return;
            isEnded = true;
            dueCount.decrementAndGet();
            settleIfIdle();
        }
    }
}
