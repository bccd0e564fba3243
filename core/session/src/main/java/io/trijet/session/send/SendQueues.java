// SPDX-License-Identifier: Apache-2.0
package io.trijet.session.send;

import io.trijet.cluster.BrokerMetric;
import io.trijet.dispatch.overload.ClientWindow;
import io.trijet.dispatch.overload.InFlightLimit;
import io.trijet.environment.Environment;
import io.trijet.environment.Meter;
import io.trijet.environment.Tunable;
import io.trijet.grpc.wire.Code;
import io.trijet.grpc.wire.SendMessageRequest;
import io.trijet.grpc.wire.SendMessageResponse;
import io.trijet.session.call.Call;
import io.trijet.session.call.GrpcClientConnection;
import io.trijet.session.call.SessionLane;
import io.trijet.session.call.Statuses;
import io.trijet.session.call.Times;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;

/// Queues each connection's send calls while its `ClientWindow` is closed, in order of arrival.
///
/// The transport keeps reading, so the connection's other calls go on. A call that has used two thirds of its time here
/// is rejected as busy, while its client still waits. Owned by the session lane.
public final class SendQueues {
    /// The response to a send that is shed.
    public static final List<SendMessageResponse> BUSY = List.of(SendMessageResponse.newBuilder()
            .setStatus(Statuses.of(
                    Code.TOO_MANY_REQUESTS, "[OVERLOAD] the send waited too long behind others; send less at once"))
            .build());

    /// The estimated heap size of a call, excluding its request bytes.
    private static final int CALL_BYTES = 1 << 10;

    /// The maximum number of calls that one task starts or rejects.
    private static final Tunable STEP_CALLS = new Tunable("SendQueues.STEP_CALLS", 256, 1);

    private final SessionLane lane;
    private final InFlightLimit limit;
    private final Meter meter;
    private final Map<GrpcClientConnection, Queue> queues = new HashMap<>();

    private record Send(Call call, long bytes, Runnable work) {}

    public SendQueues(SessionLane lane, Environment environment) {
        this.lane = lane;
        limit = new InFlightLimit(environment.clock(), environment.memory(), environment.tuning());
        meter = environment.meter();
    }

    /// Rejects a send as busy if, under sustained overload, it has already spent half of its timeout queued in the
    /// client and in socket buffers. The gRPC deadline does not reflect that time. Returns true if the send was
    /// rejected. Called on the transport's thread.
    public boolean shedsOnArrival(SendMessageRequest request, Call call) {
        var backlog = call.caller().connection().backlog();
        if (!backlog.exists() || request.getMessagesCount() == 0) return false;
        long bornMillis =
                Times.millis(request.getMessages(0).getSystemProperties().getBornTimestamp());
        if (bornMillis <= 0) return false;
        boolean isLate = backlog.isLate(bornMillis, lane.nanos(), call.timeoutNanos() / 2, call.timeoutNanos() / 6);
        if (isLate) call.post(() -> shed(call));
        else call.noteWait(backlog.waitedNanos());
        return isLate;
    }

    private void shed(Call call) {
        meter.add(BrokerMetric.SENDS_SHED, 1);
        call.answer(BUSY);
    }

    /// Runs a send call's work immediately, or queues it if the connection has too many sends in flight. The work
    /// is skipped if the call is rejected or cancelled while queued.
    public void add(Call call, long requestBytes, Runnable work) {
        queues.computeIfAbsent(call.caller().connection(), Queue::new)
                .add(new Send(call, CALL_BYTES + requestBytes, work));
    }

    /// The queued and in-flight send calls of one connection. Removed when it has none.
    private final class Queue {
        private final GrpcClientConnection connection;
        private final ClientWindow window = limit.newWindow();
        private final SequencedMap<Call, Send> waiting = new LinkedHashMap<>();
        private boolean isResumeDue;

        Queue(GrpcClientConnection connection) {
            this.connection = connection;
        }

        void add(Send send) {
            if (waiting.isEmpty() && window.isOpen()) {
                begin(send);
                return;
            }
            waiting.put(send.call, send);
            send.call.whenOver(() -> {
                waiting.remove(send.call);
                endIfIdle();
            });
            resumeLater();
        }

        private void begin(Send send) {
            window.began(send.bytes);
            send.call.whenOver(() -> {
                window.ended(send.bytes);
                endIfIdle();
            });
            send.call.guard(send.work);
        }

        private void endIfIdle() {
            if (waiting.isEmpty() && window.isEmpty()) queues.remove(connection, this);
        }

        private void resumeLater() {
            if (isResumeDue || waiting.isEmpty()) return;
            isResumeDue = true;
            window.whenOpen(() -> lane.yieldThen(this::resume));
        }

        private void resume() {
            isResumeDue = false;
            for (int left = lane.tuned(STEP_CALLS); left > 0 && !waiting.isEmpty() && window.isOpen(); left--) {
                var next = waiting.pollFirstEntry().getValue();
                if (next.call.isRunningOut()) shed(next.call);
                else begin(next);
            }
            resumeLater();
        }
    }
}
