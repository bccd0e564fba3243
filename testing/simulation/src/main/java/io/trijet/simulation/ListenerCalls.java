// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.protocol.message.StoredMessage;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.LongConsumer;

/// The calls of a concurrent listener that takes time and can fail, for one `PulledQueue` (RocketMQ:
/// `ConsumeMessageConcurrentlyService`). Owned by the simulator's thread.
///
/// The queue's offset passes a message once the listener has succeeded, or the client believes that the broker has
/// taken the message back. Otherwise the listener gets it again.
final class ListenerCalls {
    private static final long REPEAT_MILLIS = 5_000;

    /// The application's listener.
    interface Listener {
        /// Draws the duration of a call.
        long workMillis();

        /// Processes the message, and returns true if that has succeeded.
        boolean consume(StoredMessage message);
    }

    private final GroupRequests requests;
    private final String shard;
    private final Listener listener;
    private final LongConsumer whenAdvanced;
    private final NavigableSet<Long> unfinished = new TreeSet<>();
    private long endOffset;
    private boolean isDropped;

    /// Creates the calls. `whenAdvanced` receives the offset that may be committed.
    ListenerCalls(GroupRequests requests, String shard, Listener listener, LongConsumer whenAdvanced) {
        this.requests = requests;
        this.shard = shard;
        this.listener = listener;
        this.whenAdvanced = whenAdvanced;
    }

    void submit(StoredMessage message) {
        unfinished.add(message.queueOffset());
        endOffset = Math.max(endOffset, message.queueOffset() + 1);
        callAfter(0, message);
    }

    private void callAfter(long millis, StoredMessage message) {
        requests.client().after(millis + listener.workMillis(), () -> {
            if (isDropped) return;
            if (listener.consume(message)) finish(message);
            else
                requests.sendBack(shard, message, isTaken -> {
                    if (isTaken) finish(message);
                    else callAfter(REPEAT_MILLIS, message);
                });
        });
    }

    private void finish(StoredMessage message) {
        unfinished.remove(message.queueOffset());
        if (!isDropped) whenAdvanced.accept(unfinished.isEmpty() ? endOffset : unfinished.first());
    }

    boolean isIdle() {
        return unfinished.isEmpty();
    }

    void drop() {
        isDropped = true;
    }
}
