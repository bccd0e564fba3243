// SPDX-License-Identifier: Apache-2.0
package io.trijet.session.receive;

import io.trijet.grpc.wire.Resource;
import io.trijet.protocol.Request;
import io.trijet.protocol.body.BatchAck;
import java.util.BitSet;
import java.util.Optional;
import java.util.function.UnaryOperator;

/// A message that a consumer of a group has received and not acknowledged.
record UnackedMessage(String group, String topic, Handle handle) {
    /// Returns the message that `handle` identifies, or empty if the receipt handle is malformed.
    static Optional<UnackedMessage> of(Resource group, Resource topic, String handle) {
        return Handle.read(handle).map(known -> new UnackedMessage(group.getName(), topic.getName(), known));
    }

    /// Returns a copy with interned group, topic and broker names. `intern` must return a string equal to its
    /// argument.
    UnackedMessage withNames(UnaryOperator<String> intern) {
        return new UnackedMessage(
                intern.apply(group),
                intern.apply(topic),
                new Handle(
                        handle.poppedMillis(),
                        handle.invisibleMillis(),
                        intern.apply(handle.broker()),
                        handle.queueId(),
                        handle.queueOffset(),
                        handle.physicalOffset()));
    }

    Request.Acknowledge acknowledge() {
        return new Request.Acknowledge(
                group, topic, handle.queueId(), handle.queueOffset(), Optional.of(handle.receipt()));
    }

    BatchAck.Entry batchEntry() {
        return new BatchAck.Entry(
                group, topic, handle.queueId(), handle.queueOffset(), handle.poppedMillis(), BitSet.valueOf(new long[] {
                    1
                }));
    }

    /// Builds a request that changes the invisible time and issues a new receipt handle.
    Request.ChangeInvisibleTime retryAfter(long millis) {
        return change(millis, false, false);
    }

    /// Builds a request that changes the invisible time but keeps the handle, so the consumer can still
    /// acknowledge.
    Request.ChangeInvisibleTime hideFor(long millis) {
        return change(millis, true, false);
    }

    /// Builds a request like `hideFor` for a message that no consumer has processed: the delivery attempt does not
    /// count.
    Request.ChangeInvisibleTime returnAfter(long millis) {
        return change(millis, true, true);
    }

    private Request.ChangeInvisibleTime change(long millis, boolean keepsHandle, boolean isUntried) {
        return new Request.ChangeInvisibleTime(
                group,
                topic,
                handle.queueId(),
                handle.queueOffset(),
                Optional.of(handle.receipt()),
                millis,
                keepsHandle,
                isUntried);
    }
}
