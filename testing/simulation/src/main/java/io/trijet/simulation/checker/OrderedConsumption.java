// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation.checker;

import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/// Checks an ordered consumer group: no process works on a queue while another believes that it owns the queue, and no
/// message is consumed before all earlier ones of its queue. Owned by the simulator's thread.
public final class OrderedConsumption {
    public static final String EXCLUSIVE = "one consumer works on a locked queue";
    public static final String IN_ORDER = "an ordered group consumes in order";
    private static final long MILLI = 1_000_000;

    private final String group;
    private final Consumer<Violation> violated;
    private final Map<QueueId, Map<String, Long>> trustedUntil = new HashMap<>();
    private final Map<QueueId, Long> consumedEnds = new HashMap<>();

    public OrderedConsumption(String group, Consumer<Violation> violated) {
        this.group = group;
        this.violated = violated;
    }

    /// Records until when the process considers the queue its own. A time in the past gives the queue up.
    public void trusts(String process, QueueId queue, long untilNanos) {
        trustedUntil.computeIfAbsent(queue, _ -> new TreeMap<>()).put(process, untilNanos);
    }

    public void consumed(String process, QueueId queue, long queueOffset, long nowNanos) {
        long end = consumedEnds.getOrDefault(queue, 0L);
        if (queueOffset > end)
            report(IN_ORDER, process + " consumed offset " + queueOffset + " before " + end, queue, nowNanos);
        consumedEnds.put(queue, Math.max(end, queueOffset + 1));
        trustedUntil.getOrDefault(queue, Map.of()).forEach((other, untilNanos) -> {
            if (!other.equals(process) && untilNanos > nowNanos)
                report(EXCLUSIVE, process + " consumed while " + other + " owned the queue", queue, nowNanos);
        });
    }

    private void report(String check, String what, QueueId queue, long nowNanos) {
        violated.accept(new Violation(
                check, "group " + group + ", " + queue + ": " + what + " at " + nowNanos / MILLI + " ms"));
    }
}
