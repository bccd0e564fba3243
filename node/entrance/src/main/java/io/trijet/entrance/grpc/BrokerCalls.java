// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.grpc;

import io.netty.util.concurrent.EventExecutor;
import io.trijet.environment.Connection;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.FrameCodec;
import io.trijet.protocol.HeaderEncoding;
import io.trijet.protocol.Limits;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.SignedText;
import io.trijet.shard.request.InternalConnection;
import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Asks the broker on behalf of gRPC clients. Any thread.
///
/// An answer is a task of its own on `timer`, in the caller's context. So no code of the gRPC port runs within a task
/// of a lane, and a callback that asks again does not grow the stack.
///
/// While no leader answers, or it is not known what became of a request, it is asked again until the client's own
/// deadline: a change of leader takes a moment and is nobody's error. So a message may be stored twice, as when the
/// client itself sends it again.
final class BrokerCalls {
    private static final long PAUSE_MILLIS = 50;

    private final RequestTaker broker;
    private final BiFunction<Frame, SignedText, Frame> signing;
    private final Supplier<List<String>> shards;
    private final Limits limits;
    private final EventExecutor timer;

    /// `signing` makes a request that of the user who signed a text.
    BrokerCalls(
            RequestTaker broker,
            BiFunction<Frame, SignedText, Frame> signing,
            Supplier<List<String>> shards,
            Limits limits,
            EventExecutor timer) {
        this.broker = broker;
        this.signing = signing;
        this.shards = shards;
        this.limits = limits;
        this.timer = timer;
    }

    Limits limits() {
        return limits;
    }

    /// All broker names that clients know now.
    List<String> brokerNames() {
        return shards.get();
    }

    /// Asks one broker name; empty if no answer came before the deadline. The body must stay as it is until then.
    void ask(Caller caller, String brokerName, Question question, Consumer<Optional<Frame>> whenKnown) {
        int shard = shards.get().indexOf(brokerName);
        if (shard < 0) whenKnown.accept(Optional.empty());
        else ask(caller, shard, question, System.nanoTime() + caller.leftNanos(), whenKnown);
    }

    /// Asks for what the whole cluster has.
    void askCluster(Caller caller, Question question, Consumer<Optional<Frame>> whenKnown) {
        ask(caller, 0, question, System.nanoTime() + caller.leftNanos(), whenKnown);
    }

    private void ask(
            Caller caller, int shard, Question question, long deadlineNanos, Consumer<Optional<Frame>> whenKnown) {
        Consumer<Optional<Frame>> whenAnswered = answer -> {
            boolean isLate = deadlineNanos - System.nanoTime() <= TimeUnit.MILLISECONDS.toNanos(PAUSE_MILLIS);
            if (isLate || caller.isGone() || !isWorthAnother(answer)) whenKnown.accept(answer);
            else {
                var _ = timer.schedule(
                        () -> ask(caller, shard, question, deadlineNanos, whenKnown),
                        PAUSE_MILLIS,
                        TimeUnit.MILLISECONDS);
            }
        };
        var connection = new InternalConnection(
                caller.remote(),
                limits,
                answer -> caller.context().run(() -> timer.execute(() -> whenAnswered.accept(answer))));
        caller.whenGone(connection::hangUp);
        broker.handle(frame(caller, question, 0), connection, shard);
    }

    /// Asks this node itself for a client that has a connection of its own to the broker. The answer has the same
    /// number.
    void askHere(Caller caller, Question question, Connection client, int opaque) {
        broker.handle(frame(caller, question, opaque), new DetachedConnection(client, timer), 0);
    }

    private Frame frame(Caller caller, Question question, int opaque) {
        // The binary header has two bytes for the code.
        boolean isShort = question.code() <= Short.MAX_VALUE;
        var frame = new Frame(
                isShort ? HeaderEncoding.ROCKETMQ : HeaderEncoding.JSON,
                question.code(),
                caller.language(),
                FrameCodec.VERSION,
                opaque,
                0,
                null,
                question.fields(),
                question.body());
        return caller.proof().map(proof -> signing.apply(frame, proof)).orElse(frame);
    }

    /// Whether there was no leader, or it is not known what became of the question.
    static boolean isWorthAnother(Optional<Frame> answer) {
        return answer.isEmpty()
                || answer.get().code() == ResponseCode.SERVICE_NOT_AVAILABLE
                || answer.get().code() == ResponseCode.GO_AWAY;
    }

    /// A request of the remoting protocol.
    record Question(int code, Fields fields, MemorySegment body) {}
}
