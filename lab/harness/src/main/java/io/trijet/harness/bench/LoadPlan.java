// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.bench;

import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

/// The parameters of a load: `messages` of `bodyBytes` each to `topic`, or round-robin to `topics` topics, in batches
/// of `batch`, with `inFlight` concurrent sends, and at most `perSecond` messages per second (0: unlimited).
record LoadPlan(String topic, int topics, long messages, int bodyBytes, int batch, int inFlight, long perSecond) {
    LoadPlan {
        if (topics < 1 || topics > 20_000)
            throw new IllegalArgumentException("--topics must be 1 to 20000, was " + topics);
        if (messages < 1) throw new IllegalArgumentException("--messages must be at least 1, was " + messages);
        if (bodyBytes < 1 || bodyBytes > 4 << 20)
            throw new IllegalArgumentException("--size must be 1 to 4194304, was " + bodyBytes);
        if (batch < 1 || (long) batch * bodyBytes > 4 << 20)
            throw new IllegalArgumentException(
                    "--batch must be at least 1, and --batch times --size at most 4 MiB, was " + batch + " times "
                            + bodyBytes);
        if (inFlight < 1 || inFlight > 65_536)
            throw new IllegalArgumentException("--threads and --window must be 1 to 65536, was " + inFlight);
        if (perSecond < 0) throw new IllegalArgumentException("--rate must not be negative, was " + perSecond);
    }

    /// To one topic.
    LoadPlan(String topic, long messages, int bodyBytes, int batch, int inFlight, long perSecond) {
        this(topic, 1, messages, bodyBytes, batch, inFlight, perSecond);
    }

    /// The same load with another number of messages.
    LoadPlan withMessages(long count) {
        return new LoadPlan(topic, topics, count, bodyBytes, batch, inFlight, perSecond);
    }

    /// All topics that it sends to.
    List<String> topicNames() {
        return IntStream.range(0, topics).mapToObj(this::topicName).toList();
    }

    /// Where the send that starts with this message goes.
    String topicOf(long first) {
        return topicName((int) (first / batch % topics));
    }

    private String topicName(int number) {
        return topics == 1 ? topic : topic + "-" + number;
    }

    /// Hands out the messages of one run, in batches, and at the pace that was asked for. Any thread.
    ///
    /// With a pace, the clock of a send starts when it was due, not when a slow broker let it happen: else the
    /// wait would not be seen (coordinated omission).
    static final class Quota {
        private static final long NANOS_PER_SECOND = 1_000_000_000;

        private final LoadPlan plan;
        private final long startNanos = System.nanoTime();
        private final AtomicLong taken = new AtomicLong();

        Quota(LoadPlan plan) {
            this.plan = plan;
        }

        /// The number of the first message of the next batch, or -1 when all are taken.
        long take() {
            long first = taken.getAndAdd(plan.batch());
            return first < plan.messages() ? first : -1;
        }

        /// How many messages belong to the batch that starts with this one.
        int sizeOf(long first) {
            return (int) Math.min(plan.batch(), plan.messages() - first);
        }

        /// When the send that starts with this message is due: now, without a pace.
        long dueNanos(long first) {
            if (plan.perSecond() == 0) return System.nanoTime();
            return startNanos + (long) ((double) first / plan.perSecond() * NANOS_PER_SECOND);
        }

        boolean isDue(long first) {
            return plan.perSecond() == 0 || System.nanoTime() - dueNanos(first) >= 0;
        }

        /// Waits until it is due.
        void awaitDue(long first) {
            while (!isDue(first)) LockSupport.parkNanos(dueNanos(first) - System.nanoTime());
        }
    }
}
