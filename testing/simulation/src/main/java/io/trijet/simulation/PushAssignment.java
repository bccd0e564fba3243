// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.protocol.message.StoredMessage;
import java.util.Optional;
import java.util.TreeMap;

/// One queue of a concurrent, ordered or broadcasting push consumer (RocketMQ: `DefaultMQPushConsumerImpl`).
///
/// Its offset is that of the oldest cached message, and only rises. It is committed periodically and with each pull. A
/// full cache stops the pulls. When the broker moves the offset, the cache is discarded and the queue is assigned anew.
final class PushAssignment implements Subscriber.Assignment {
    private static final long LOCK_RENEWAL_MILLIS = 20_000;
    private static final long LOCK_NANOS = 30 * RunPlan.SECOND;
    private static final long PAUSE_MILLIS = 1_000;
    private static final long FIRST_PULL_MILLIS = 500;
    private static final long LOCAL_RETRY_MILLIS = 5_000;

    /// The pulled messages that are not consumed yet (RocketMQ: `ProcessQueue`).
    private static final class Cache {
        final TreeMap<Long, StoredMessage> messages = new TreeMap<>();
        long pullOffset;
        long endOffset;
        boolean isDropped;
    }

    private final Subscriber subscriber;
    private final QueueRequests requests;
    private final ClientProcess process;
    private final PushedResets resets;
    private final boolean isOrdered;
    private final boolean isBroadcasting;
    /// The cache of the current assignment; empty while the queue is being assigned.
    private Optional<Cache> current = Optional.empty();

    private long offset;
    private long lockedUntilNanos;

    PushAssignment(Subscriber subscriber, QueueRequests requests, PushedResets resets) {
        this.subscriber = subscriber;
        this.requests = requests;
        this.resets = resets;
        process = requests.process();
        isOrdered = subscriber.kind == Subscriber.Kind.ORDERED;
        isBroadcasting = subscriber.kind == Subscriber.Kind.BROADCASTING;
    }

    @Override
    public void start() {
        assign();
        if (isOrdered) process.every(LOCK_RENEWAL_MILLIS, () -> lock(() -> {}));
    }

    private void assign() {
        if (resets.isSuspended()) process.after(PAUSE_MILLIS, this::assign);
        else if (lacksLock()) lock(() -> process.after(lacksLock() ? PAUSE_MILLIS : 0, this::assign));
        else if (isBroadcasting) beginAt(subscriber.offsetFile.getOrDefault(requests.queue(), 0L));
        else requests.readOffset(this::beginAt);
    }

    private void lock(Runnable then) {
        requests.lock(isLocked -> {
            if (isLocked) lockedUntilNanos = process.world.nanos() + LOCK_NANOS;
            then.run();
        });
    }

    private boolean lacksLock() {
        return isOrdered && process.world.nanos() >= lockedUntilNanos;
    }

    private void beginAt(long stored) {
        var cache = new Cache();
        cache.pullOffset = stored;
        offset = stored;
        current = Optional.of(cache);
        process.after(FIRST_PULL_MILLIS, () -> pull(cache));
    }

    private void pull(Cache cache) {
        if (cache.isDropped) return;
        Runnable again = () -> pull(cache);
        if (resets.isSuspended()) process.after(PAUSE_MILLIS, again);
        else if (cache.messages.size() > QueueRequests.MAX_CACHED)
            process.after(QueueRequests.FLOW_CONTROL_MILLIS, again);
        else requests.pull(cache.pullOffset, 0, isBroadcasting ? 0 : offset, result -> pulled(cache, result), again);
    }

    /// Handles a pull response. As in the official client, it is processed even if its cache was dropped meanwhile.
    private void pulled(Cache cache, QueueRequests.Pulled result) {
        cache.pullOffset = result.nextOffset();
        if (result.isMoved()) {
            moveTo(result.nextOffset());
            return;
        }
        for (var message : result.messages()) add(cache, message);
        if (cache.messages.isEmpty()) offset = Math.max(offset, cache.pullOffset);
        process.after(1, () -> pull(cache));
    }

    private void add(Cache cache, StoredMessage message) {
        if (!isOrdered || cache.messages.isEmpty()) submit(cache, message);
        cache.messages.put(message.queueOffset(), message);
        cache.endOffset = message.queueOffset() + 1;
    }

    private void submit(Cache cache, StoredMessage message) {
        subscriber.whenReady(process, () -> {
            if (cache.isDropped) return;
            if (!lacksLock() && subscriber.consume(ClientRequests.id(message))) remove(cache, message);
            else if (isOrdered) process.after(PAUSE_MILLIS, () -> submit(cache, message));
            else sendBack(cache, message);
        });
    }

    private void sendBack(Cache cache, StoredMessage message) {
        requests.sendBack(message, isStored -> {
            if (isStored) remove(cache, message);
            else process.after(LOCAL_RETRY_MILLIS, () -> submit(cache, message));
        });
    }

    private void remove(Cache cache, StoredMessage message) {
        if (cache.isDropped) return;
        cache.messages.remove(message.queueOffset());
        var oldest = cache.messages.firstEntry();
        offset = Math.max(offset, oldest == null ? cache.endOffset : oldest.getKey());
        if (isOrdered && oldest != null) submit(cache, oldest.getValue());
    }

    void dropCache() {
        current.ifPresent(cache -> {
            cache.isDropped = true;
            cache.messages.clear();
        });
    }

    /// Commits the offset, and gives up the queue until the next rebalance, which follows at once.
    void moveTo(long target) {
        if (current.isEmpty()) return;
        dropCache();
        offset = target;
        release();
        process.after(0, this::assign);
    }

    @Override
    public void commit() {
        if (current.isEmpty()) return;
        if (isBroadcasting) subscriber.offsetFile.put(requests.queue(), offset);
        else requests.commit(offset);
    }

    @Override
    public void release() {
        commit();
        if (isOrdered) requests.unlock();
        lockedUntilNanos = 0;
        current = Optional.empty();
    }
}
