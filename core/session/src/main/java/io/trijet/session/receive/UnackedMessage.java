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
    /// Empty if the text is no receipt handle.
    static Optional<UnackedMessage> of(Resource group, Resource topic, String handle) {
        return Handle.read(handle).map(known -> new UnackedMessage(group.getName(), topic.getName(), known));
    }

    /// `equal` returns an equal string for each name.
    UnackedMessage withNames(UnaryOperator<String> equal) {
        return new UnackedMessage(
                equal.apply(group),
                equal.apply(topic),
                new Handle(
                        handle.poppedMillis(),
                        handle.invisibleMillis(),
                        equal.apply(handle.broker()),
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

    /// It gets a new handle.
    Request.ChangeInvisibleTime retryAfter(long millis) {
        return change(millis, false, false);
    }

    /// It keeps its handle, so its consumer can still acknowledge it.
    Request.ChangeInvisibleTime hideFor(long millis) {
        return change(millis, true, false);
    }

    /// The same for a message that no consumer has tried: the attempt does not count.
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
