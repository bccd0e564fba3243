// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.request;

import io.trijet.cluster.BrokerMetric;
import io.trijet.environment.Meter;
import io.trijet.environment.Scope;
import io.trijet.environment.Tunable;
import io.trijet.protocol.Frame;
import io.trijet.protocol.HeapBytes;
import io.trijet.protocol.Request;
import io.trijet.protocol.ResponseCode;
import io.trijet.shard.ShardContext;
import io.trijet.shard.request.ArrivedRequest;
import io.trijet.shard.request.PendingRequestLimit;
import io.trijet.shard.request.RequestMemory;
import io.trijet.shard.request.WaitingRoom;
import java.util.function.Consumer;

/// Passes requests, and clients' responses, from other event loops to a shard's lane, within limits on their number
/// and size. Thread-safe.
///
/// A request is charged while it is queued. If the shard closes first, it is given back unexecuted.
public final class RequestInbox {
    /// The maximum total size of the requests that other event loops have queued for this shard's lane.
    public static final Tunable MAX_HANDED_OVER_BYTES =
            new Tunable("RequestInbox.MAX_HANDED_OVER_BYTES", 32 << 20, 65_536);

    /// The size up to which a request is exempt from the byte limit on queued requests, so that large sends do not
    /// crowd out offset commits. The count limit still applies.
    private static final int SMALL_REQUEST_BYTES = 1 << 10;

    private final Scope lane;
    private final Meter meter;
    private final RequestMemory memory;
    private final PendingRequestLimit handedOver;
    private final Consumer<ArrivedRequest> receiver;

    RequestInbox(ShardContext context, RequestMemory memory, Consumer<ArrivedRequest> receiver) {
        this.memory = memory;
        this.receiver = receiver;
        lane = context.lane();
        meter = context.meter();
        handedOver = new PendingRequestLimit("handed-over", Integer.MAX_VALUE, context.tuned(MAX_HANDED_OVER_BYTES));
    }

    /// Passes a request to the receiver on the shard's lane, or rejects it.
    void add(ArrivedRequest request) {
        if (lane.isCurrent()) {
            receive(request);
            return;
        }
        var own = request.own();
        if (!memory.admits(own)) {
            rejectForMemory(own);
            return;
        }
        memory.hold(own);
        boolean isTaken = handOver(own.fields().bytes() + own.body().byteSize(), () -> {
            memory.release(own);
            receive(own);
        });
        if (isTaken) return;
        memory.release(own);
        meter.add(BrokerMetric.REQUESTS_BUSY, 1);
        rejectAsBusy(own, "the broker is busy; try again");
    }

    /// Passes a client's response to `handler` on the shard's lane, or drops it.
    void add(Frame response, Consumer<Frame> handler) {
        Consumer<Frame> whileOpen = frame -> {
            if (lane.isOpen()) handler.accept(frame);
        };
        if (lane.isCurrent()) {
            whileOpen.accept(response);
            return;
        }
        var own = response.withBody(HeapBytes.copyOf(response.body()));
        long bytes = own.fields().bytes() + own.body().byteSize();
        if (!handOver(bytes, () -> whileOpen.accept(own))) meter.add(BrokerMetric.REQUESTS_BUSY, 1);
    }

    void rejectForMemory(ArrivedRequest request) {
        rejectAsBusy(request, memory.reject());
    }

    private void receive(ArrivedRequest request) {
        if (lane.isOpen()) receiver.accept(request);
        else request.giveBack(WaitingRoom.CLOSED);
    }

    private void rejectAsBusy(ArrivedRequest request, String why) {
        if (request.content() instanceof Request.Send && request.isOneWay())
            meter.add(BrokerMetric.SENDS_REFUSED_ONE_WAY, 1);
        request.reject(ResponseCode.SYSTEM_BUSY, "[OVERLOAD] " + why);
    }

    /// Queues a task that runs even if the shard has closed. Returns false if too many tasks or bytes are queued.
    private boolean handOver(long bytes, Runnable task) {
        if (bytes <= SMALL_REQUEST_BYTES) return lane.offer(task, task);
        if (!handedOver.tryAcquire(bytes)) return false;
        Runnable releasing = () -> {
            handedOver.release(bytes);
            task.run();
        };
        boolean isTaken = lane.offer(releasing, releasing);
        if (!isTaken) handedOver.release(bytes);
        return isTaken;
    }
}
