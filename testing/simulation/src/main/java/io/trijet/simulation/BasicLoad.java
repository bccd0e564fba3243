// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import java.util.random.RandomGenerator;

/// The basic load of a run: plain producers and consumers on one topic. `pauseNanos` spaces a producer's sends.
record BasicLoad(int queues, int producers, int consumers, int maxBodyBytes, long pauseNanos, boolean hasTransactions) {
    /// A load with few messages of the maximum size, so that retention still has something to delete.
    static final BasicLoad LIGHT = new BasicLoad(1, 1, 1, 2048, 30 * RunPlan.MILLI, false);

    /// The longest pause between sends with short retention. It ensures enough load for retention to delete records
    /// that an offline member still needs.
    private static final long MAX_SHORT_PAUSE_NANOS = 8 * RunPlan.MILLI;

    private static final int MIN_SHORT_BODY_BYTES = 512;

    static BasicLoad draw(RandomGenerator chance, boolean isRetentionShort, RunOptions options) {
        int queues = 1 + chance.nextInt(4);
        int producers = Math.min(1 + chance.nextInt(4), options.producers().orElse(Integer.MAX_VALUE));
        int consumers = Math.min(1 + chance.nextInt(2), options.consumers().orElse(Integer.MAX_VALUE));
        int maxBodyBytes = Math.max(16 << chance.nextInt(8), isRetentionShort ? MIN_SHORT_BODY_BYTES : 0);
        long pauseNanos =
                Math.min(RunPlan.MILLI << chance.nextInt(7), isRetentionShort ? MAX_SHORT_PAUSE_NANOS : Long.MAX_VALUE);
        return new BasicLoad(queues, producers, consumers, maxBodyBytes, pauseNanos, chance.nextBoolean());
    }

    /// Returns a slower load for a cluster without faults, where full speed would take most of a run's CPU time.
    /// The load is still high enough to trigger retention.
    BasicLoad slowed() {
        long longer = Math.max(pauseNanos, producers * MAX_SHORT_PAUSE_NANOS);
        return new BasicLoad(queues, producers, consumers, maxBodyBytes, longer, hasTransactions);
    }

    /// Returns this load with large messages, at a pace at which retention deletes a segment about once a second.
    BasicLoad rolling() {
        return new BasicLoad(queues, producers, consumers, 2048, producers * MAX_SHORT_PAUSE_NANOS, hasTransactions);
    }

    /// Returns this load with large messages and transactions, at a pace that fills a small disk within about 5 s.
    BasicLoad filling() {
        return new BasicLoad(queues, producers, consumers, 2048, producers * 2L * RunPlan.MILLI, true);
    }

    /// Returns this load with one producer, at most `maxQueues` queues and no transactions.
    BasicLoad reduced(int maxQueues, int consumerCount) {
        return new BasicLoad(Math.min(queues, maxQueues), 1, consumerCount, maxBodyBytes, pauseNanos, false);
    }
}
