// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation.checker;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/// Checks how long each message takes from the application's first attempt to send it until a listener of one consumer
/// group has it. Owned by the simulator's thread.
///
/// A message may take the longest limit that was in force while it waited. An excuse is a wait that a client imposes:
/// the limit then counts from its end.
public final class MessageDelays {
    public static final String CHECK = "each message arrives in time";
    private static final long MILLI = 1_000_000;

    private static final class Waiting {
        final QueueId queue;
        final long sentNanos;
        long limitNanos;
        long excusedUntilNanos;

        Waiting(QueueId queue, long sentNanos, long limitNanos, long excusedUntilNanos) {
            this.queue = queue;
            this.sentNanos = sentNanos;
            this.limitNanos = limitNanos;
            this.excusedUntilNanos = excusedUntilNanos;
        }

        long dueNanos() {
            return Math.max(sentNanos, excusedUntilNanos) + limitNanos;
        }
    }

    private record Late(long overdueNanos, String what) {}

    private final String group;
    /// In the order of sending.
    private final Map<String, Waiting> waiting = new LinkedHashMap<>();

    private final Map<QueueId, Long> excusedQueues = new HashMap<>();
    private Optional<Late> latest = Optional.empty();
    private long limitNanos;

    public MessageDelays(String group, long limitNanos) {
        this.group = group;
        this.limitNanos = limitNanos;
    }

    /// Sets the limit for later messages, and raises that of the waiting ones.
    public void limit(long nanos) {
        limitNanos = nanos;
        for (var message : waiting.values()) message.limitNanos = Math.max(message.limitNanos, nanos);
    }

    public void sent(String id, QueueId queue, long nowNanos) {
        waiting.put(id, new Waiting(queue, nowNanos, limitNanos, excusedQueues.getOrDefault(queue, 0L)));
    }

    /// Records a delivery. Only a message's first one counts.
    public void received(String id, long nowNanos) {
        var message = waiting.remove(id);
        if (message != null) judge(id, message, nowNanos, "arrived after ");
    }

    /// Excuses the queue's waiting and later messages.
    public void excuse(QueueId queue, long untilNanos) {
        excusedQueues.merge(queue, untilNanos, Math::max);
        waiting.forEach((id, message) -> {
            if (message.queue.equals(queue)) excuse(id, untilNanos);
        });
    }

    /// Excuses one message, if it is waiting.
    public void excuse(String id, long untilNanos) {
        var message = waiting.get(id);
        if (message != null) message.excusedUntilNanos = Math.max(message.excusedUntilNanos, untilNanos);
    }

    /// Returns the queue of each waiting message, by id.
    public Map<String, QueueId> waiting() {
        var queues = new LinkedHashMap<String, QueueId>();
        waiting.forEach((id, message) -> queues.put(id, message.queue));
        return queues;
    }

    public boolean hasReceivedAllSentBefore(long nanos) {
        return waiting.isEmpty() || waiting.values().iterator().next().sentNanos >= nanos;
    }

    /// Returns the most overdue of the messages that are waiting, or have arrived since the last call.
    public Optional<Violation> takeViolation(long nowNanos) {
        waiting.forEach((id, message) -> judge(id, message, nowNanos, "is still missing after "));
        var found = latest.map(late -> new Violation(CHECK, late.what));
        latest = Optional.empty();
        return found;
    }

    private void judge(String id, Waiting message, long nowNanos, String outcome) {
        long overdueNanos = nowNanos - message.dueNanos();
        if (overdueNanos <= latest.map(Late::overdueNanos).orElse(0L)) return;
        latest = Optional.of(new Late(
                overdueNanos,
                "group " + group + ": " + id + " of " + message.queue + ", sent at " + message.sentNanos / MILLI
                        + " ms, " + outcome + (nowNanos - message.sentNanos) / MILLI + " ms; the limit is "
                        + (message.dueNanos() - message.sentNanos) / MILLI + " ms"));
    }
}
