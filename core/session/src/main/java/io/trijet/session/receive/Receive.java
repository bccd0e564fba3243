// SPDX-License-Identifier: Apache-2.0
package io.trijet.session.receive;

import io.trijet.grpc.wire.FilterType;
import io.trijet.grpc.wire.ReceiveMessageRequest;
import io.trijet.protocol.Request;
import io.trijet.protocol.body.Subscription;
import io.trijet.session.call.Call;
import io.trijet.session.call.FilterSizes;
import io.trijet.session.call.ListSizes;
import java.util.concurrent.TimeUnit;

/// One receive call: how long it waits for messages, and how long they are then invisible to other consumers.
/// With `isOffer`, that time applies only once this node has confirmed that it sent them.
record Receive(ReceiveMessageRequest request, Call call, long invisibleMillis, long endNanos, boolean isOffer) {
    private static final int ALL_QUEUES = -1;
    /// The estimated fixed heap size of a waiting receive call, including its gRPC stream, parsed request and
    /// callbacks.
    private static final int FIXED_BYTES = 1700;

    String group() {
        return request.getGroup().getName();
    }

    String topic() {
        return request.getMessageQueue().getTopic().getName();
    }

    /// Returns the broker name that the consumer requested.
    String broker() {
        return request.getMessageQueue().getBroker().getName();
    }

    String attemptId() {
        return request.getAttemptId();
    }

    /// Returns the approximate memory use, excluding the pop request, which the shard accounts for.
    long roughBytes() {
        return FIXED_BYTES
                + call.caller().roughBytes()
                + request.getSerializedSize()
                + ListSizes.of(request.getMessageQueue())
                + FilterSizes.of(request.getFilterExpression());
    }

    long leftMillis(long nowNanos) {
        return call.isHurried() ? 0 : Math.max(0, TimeUnit.NANOSECONDS.toMillis(endNanos - nowNanos));
    }

    Request.Pop pop(long pollMillis) {
        var filter = request.getFilterExpression();
        var wanted = Subscription.of(
                topic(),
                filter.getType() == FilterType.SQL ? "SQL92" : Subscription.TAG,
                filter.getExpression().isEmpty() ? Subscription.ALL : filter.getExpression(),
                0);
        return new Request.Pop(
                group(),
                topic(),
                ALL_QUEUES,
                request.getBatchSize(),
                invisibleMillis,
                pollMillis,
                true,
                wanted,
                false,
                attemptId(),
                isOffer);
    }

    /// Builds a long-polling request that reports whether messages are available to pop.
    Request.Notification notification(long pollMillis) {
        return new Request.Notification(group(), topic(), ALL_QUEUES, pollMillis, false, "");
    }
}
