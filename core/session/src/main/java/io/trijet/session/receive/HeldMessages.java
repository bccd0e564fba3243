// SPDX-License-Identifier: Apache-2.0
package io.trijet.session.receive;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/// The messages that a push consumer was sent on one connection and has not acknowledged, and when each is due for
/// renewal. Owned by the session lane.
///
/// A message is renewed for at most `MAX_HOLD_NANOS`.
final class HeldMessages {
    static final long MAX_HOLD_NANOS = TimeUnit.HOURS.toNanos(3);
    /// How long a renewal keeps a message invisible.
    static final long RENEWED_MILLIS = 60_000;
    /// The delay before a message's invisible time is first extended. Most messages are acknowledged sooner.
    static final long FIRST_RENEWAL_NANOS = TimeUnit.MILLISECONDS.toNanos(Receiving.INITIAL_INVISIBLE_MILLIS * 2 / 5);

    static final long RENEWAL_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(RENEWED_MILLIS / 3);

    /// The estimated heap size of one held message's handle and renewal times.
    private static final int MESSAGE_BYTES = 152;
    /// The estimated heap size of a `Source` entry with an attempt id of maximum length.
    private static final int SOURCE_BYTES = 512;

    /// The schedule for extending one message's invisible time. `receiveNumber` is the consumer's count of receive
    /// requests when the message was sent; a later request shows that the message arrived.
    private record Times(long begunNanos, long dueNanos, long receiveNumber) {
        Times dueAt(long nanos) {
            return new Times(begunNanos, nanos, receiveNumber);
        }
    }

    /// A topic on one shard. A consumer has one receive in flight per source.
    private record Source(String topic, String broker) {}

    private final Map<UnackedMessage, Times> messages = new LinkedHashMap<>();
    private final Map<Source, Long> latestReceives = new HashMap<>();
    private final Map<Source, String> latestAttempts = new HashMap<>();
    /// Interned group, topic and broker names, so that messages do not retain each receive's own strings.
    private final Map<String, String> names = new HashMap<>();

    private long receiveCount;

    /// Records a new receive request, and returns the messages that it shows to be lost. Normally a new request
    /// implies that the previous response for this topic and shard has arrived. If it repeats the previous attempt
    /// id, that response was lost, and its messages are no longer tracked.
    List<UnackedMessage> onReceive(String topic, String broker, String attemptId) {
        var source = new Source(topic, broker);
        boolean isRepeated = !attemptId.isEmpty() && attemptId.equals(latestAttempts.remove(source));
        var lost = isRepeated
                ? take(message -> sourceOf(message).equals(source) && isUnconfirmed(message))
                : List.<UnackedMessage>of();
        latestReceives.replace(source, ++receiveCount);
        return lost;
    }

    void add(UnackedMessage sent, String attemptId, long nowNanos) {
        var message = sent.withNames(name -> names.computeIfAbsent(name, _ -> name));
        latestAttempts.put(sourceOf(message), attemptId);
        latestReceives.putIfAbsent(sourceOf(message), receiveCount);
        messages.put(message, new Times(nowNanos, nowNanos + FIRST_RENEWAL_NANOS, receiveCount));
    }

    /// Stops tracking a message that the consumer has finished, which shows that its whole response has arrived.
    void remove(UnackedMessage message) {
        if (messages.containsKey(message) && isUnconfirmed(message))
            latestReceives.put(sourceOf(message), ++receiveCount);
        messages.remove(message);
    }

    boolean isEmpty() {
        return messages.isEmpty();
    }

    /// Returns the approximate memory use.
    long roughBytes() {
        return (long) MESSAGE_BYTES * messages.size() + (long) SOURCE_BYTES * latestReceives.size();
    }

    /// Returns the messages that are due for renewal, and schedules their next renewal. Drops messages that have
    /// been held for `MAX_HOLD_NANOS`.
    List<UnackedMessage> toRenew(long nowNanos) {
        messages.values().removeIf(times -> nowNanos - times.begunNanos >= MAX_HOLD_NANOS);
        var due = new ArrayList<UnackedMessage>();
        messages.replaceAll((message, times) -> {
            if (nowNanos - times.dueNanos < 0) return times;
            due.add(message);
            return times.dueAt(nowNanos + RENEWAL_INTERVAL_NANOS);
        });
        return due;
    }

    /// Reschedules a failed renewal for `dueNanos`, if the consumer still holds the message.
    void tryAgain(UnackedMessage message, long dueNanos) {
        messages.computeIfPresent(message, (_, times) -> times.dueAt(dueNanos));
    }

    List<UnackedMessage> takeAll() {
        return take(_ -> true);
    }

    /// Removes and returns the messages that may not have reached the consumer, because it has sent no further
    /// receive request for their topic and shard.
    List<UnackedMessage> takeUnconfirmed() {
        return take(this::isUnconfirmed);
    }

    private boolean isUnconfirmed(UnackedMessage message) {
        return latestReceives.getOrDefault(sourceOf(message), 0L)
                <= Objects.requireNonNull(messages.get(message)).receiveNumber;
    }

    private List<UnackedMessage> take(Predicate<UnackedMessage> isTaken) {
        var taken = messages.keySet().stream().filter(isTaken).toList();
        taken.forEach(messages::remove);
        return taken;
    }

    private static Source sourceOf(UnackedMessage message) {
        return new Source(message.topic(), message.handle().broker());
    }
}
