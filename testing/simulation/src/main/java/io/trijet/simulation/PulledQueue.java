// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.protocol.Frame;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.message.StoredMessage;
import io.trijet.simulation.checker.QueueId;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/// A queue that is assigned to a `RemotingConsumerProcess`: its pulls, its offset and, in an ordered group, its lock
/// (RocketMQ: `ProcessQueue`). The listener takes no time, hangs, or runs in `ListenerCalls`. Owned by the simulator's
/// thread.
///
/// Only the offset in the client's offset store is ever committed. A start that the client's policy has chosen is not
/// in the store. A push consumer updates it when the listener returns, or a pull is empty and nothing is cached; a lite
/// pull consumer only at an automatic commit after the application has polled a message of the queue.
final class PulledQueue {
    /// How long the client relies on a lock after it was granted or renewed.
    static final long TRUST_NANOS = 30 * RunPlan.SECOND;

    private static final long BACKOFF_MILLIS = 1_000;
    private static final long RELOCK_MILLIS = 3_000;

    final QueueId queue;
    private final GroupRequests requests;
    private final RemotingInstance client;
    private final GroupChecks checks;
    private final LongSupplier subscriptionVersion;
    private final ArrayDeque<StoredMessage> cached = new ArrayDeque<>();
    private final Consumer<PulledQueue> whenMoved;
    private final Optional<ListenerCalls> calls;
    private OptionalLong storedOffset;
    private OptionalLong consumedOffset = OptionalLong.empty();
    private long pullOffset;
    private long lastPullMillis;
    private long trustedUntilNanos;
    private boolean isLocked;
    private boolean isRelocking;
    private boolean isDropped;

    /// Creates the queue. `whenMoved` is called when the broker has rejected a push consumer's offset.
    PulledQueue(
            GroupRequests requests,
            GroupChecks checks,
            QueueId queue,
            GroupRequests.Start start,
            LongSupplier subscriptionVersion,
            Consumer<PulledQueue> whenMoved) {
        this.whenMoved = whenMoved;
        this.requests = requests;
        this.checks = checks;
        this.queue = queue;
        this.subscriptionVersion = subscriptionVersion;
        client = requests.client();
        calls = requests.settings()
                .listener()
                .map(listener -> new ListenerCalls(
                        requests, queue.broker(), listener, offset -> storedOffset = OptionalLong.of(offset)));
        pullOffset = start.offset();
        storedOffset = start.isStored() ? OptionalLong.of(pullOffset) : OptionalLong.empty();
        lastPullMillis = ClientRequests.wallMillis(client.world);
        if (checks.isOrdered) onLockResult(true);
    }

    void pull() {
        if (isDropped) return;
        lastPullMillis = ClientRequests.wallMillis(client.world);
        if (checks.isOrdered && !isLocked) client.after(BACKOFF_MILLIS, this::pull);
        else requests.pull(queue, pullOffset, storedOffset.orElse(0), subscriptionVersion.getAsLong(), this::pulled);
    }

    private void pulled(Optional<Frame> response) {
        if (isDropped) return;
        switch (response.map(Frame::code).orElse(ResponseCode.SYSTEM_ERROR)) {
            case ResponseCode.SUCCESS,
                    ResponseCode.PULL_NOT_FOUND,
                    ResponseCode.PULL_RETRY_IMMEDIATELY,
                    ResponseCode.PULL_OFFSET_MOVED -> advance(response.orElseThrow());
            default -> client.after(BACKOFF_MILLIS, this::pull);
        }
    }

    private void advance(Frame response) {
        var filter = requests.settings().filter(queue.topic());
        for (var message : ClientRequests.messages(response))
            if (filter.passesClient(message.properties()))
                calls.ifPresentOrElse(running -> running.submit(message), () -> cached.add(message));
        pullOffset = SimulatedConsumer.number(response, "nextBeginOffset");
        if (isPush() && response.code() == ResponseCode.PULL_OFFSET_MOVED && !client.library.pullsOnAtMovedOffset()) {
            drop();
            storedOffset = OptionalLong.of(pullOffset);
            whenMoved.accept(this);
            return;
        }
        if (isPush() && cached.isEmpty() && calls.map(ListenerCalls::isIdle).orElse(true))
            storedOffset = OptionalLong.of(pullOffset);
        consume();
        client.after(0, this::pull);
    }

    private boolean isPush() {
        return !requests.settings().isLitePull();
    }

    private void consume() {
        if (isDropped || cached.isEmpty() || requests.settings().isHanging()) return;
        if (checks.isOrdered && client.world.nanos() >= trustedUntilNanos) {
            relock();
            return;
        }
        for (var message : cached) checks.consumed(client.id, ClientRequests.id(message), queue, message.queueOffset());
        consumedOffset = OptionalLong.of(cached.getLast().queueOffset() + 1);
        cached.clear();
        if (isPush()) storeConsumed();
    }

    /// Puts the offset after the last consumed message into the offset store.
    void storeConsumed() {
        if (consumedOffset.isPresent()) storedOffset = consumedOffset;
    }

    private void relock() {
        if (isRelocking) return;
        isRelocking = true;
        requests.lock(List.of(queue), held -> {
            boolean isHeld = held.orElse(List.of()).contains(queue);
            if (isHeld) onLockResult(true);
            client.after(isHeld ? 0 : RELOCK_MILLIS, () -> {
                isRelocking = false;
                consume();
            });
        });
    }

    void onLockResult(boolean isHeld) {
        if (isDropped) return;
        isLocked = isHeld;
        trustedUntilNanos = isHeld ? client.world.nanos() + TRUST_NANOS : 0;
        checks.trusts(client.id, queue, trustedUntilNanos);
    }

    void commit() {
        storedOffset.ifPresent(offset -> requests.commit(queue, offset));
    }

    /// Returns this queue's entry in the client's running info. Its key is an object, which is not standard JSON.
    String runningInfo() {
        return """
                {"brokerName":"%s","queueId":%s,"topic":"%s"}:\
                {"commitOffset":%s,"droped":%s,"lastPullTimestamp":%s,"locked":%s}""".formatted(
                        queue.broker(),
                        queue.queueId(),
                        queue.topic(),
                        storedOffset.orElse(-1),
                        isDropped,
                        lastPullMillis,
                        isLocked);
    }

    /// Stops pulling and consuming.
    void drop() {
        if (checks.isOrdered) onLockResult(false);
        calls.ifPresent(ListenerCalls::drop);
        isDropped = true;
    }
}
