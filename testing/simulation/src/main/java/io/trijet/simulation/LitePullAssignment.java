// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.protocol.PullSysFlag;
import io.trijet.protocol.message.StoredMessage;
import java.util.ArrayDeque;
import java.util.List;
import java.util.OptionalLong;
import java.util.TreeSet;

/// One queue of a lite pull consumer with automatic commits (RocketMQ: `DefaultLitePullConsumerImpl`).
///
/// When the broker moves its offset, only the pulls move. It keeps its cache, and commits its old consumed offset until
/// the application polls another message of the queue.
final class LitePullAssignment implements Subscriber.Assignment {
    private final Subscriber subscriber;
    private final QueueRequests requests;
    private final ClientProcess process;
    private final ArrayDeque<List<StoredMessage>> batches = new ArrayDeque<>();
    private final TreeSet<Long> cachedOffsets = new TreeSet<>();
    private long endOffset;
    private boolean wasLastCached;
    private OptionalLong consumedOffset = OptionalLong.empty();

    LitePullAssignment(Subscriber subscriber, QueueRequests requests) {
        this.subscriber = subscriber;
        this.requests = requests;
        process = requests.process();
    }

    @Override
    public void start() {
        requests.readOffset(stored -> {
            consumedOffset = OptionalLong.of(stored);
            pull(stored);
        });
    }

    private void pull(long offset) {
        Runnable again = () -> pull(offset);
        if (cachedOffsets.size() > QueueRequests.MAX_CACHED) process.after(QueueRequests.FLOW_CONTROL_MILLIS, again);
        else requests.pull(offset, PullSysFlag.SUBSCRIPTION | PullSysFlag.LITE_PULL, 0, this::pulled, again);
    }

    private void pulled(QueueRequests.Pulled result) {
        for (var message : result.messages()) {
            wasLastCached = !cachedOffsets.add(message.queueOffset());
            if (!wasLastCached) endOffset = message.queueOffset() + 1;
        }
        if (!result.messages().isEmpty()) {
            batches.add(result.messages());
            subscriber.whenReady(process, this::poll);
        }
        process.after(1, () -> pull(result.nextOffset()));
    }

    private void poll() {
        for (var message : batches.remove()) {
            cachedOffsets.remove(message.queueOffset());
            subscriber.consume(ClientRequests.id(message));
        }
        consumedOffset = OptionalLong.of(cachedOffsets.isEmpty() ? endOffset : cachedOffsets.first());
    }

    @Override
    public boolean commitsTooLittle() {
        return wasLastCached;
    }

    @Override
    public void commit() {
        consumedOffset.ifPresent(requests::commit);
    }
}
