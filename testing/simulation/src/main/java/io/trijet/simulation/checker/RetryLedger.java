// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation.checker;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;

/// Checks a consumer group that fails every message: each is retried as often as the group's policy says and never
/// early, and then dead-lettered.
public final class RetryLedger {
    /// The `lostMillis` value for a consumer that must receive every attempt; longer than any run.
    public static final long NEVER_MILLIS = Integer.MAX_VALUE;

    /// The tolerance for clock drift between nodes.
    private static final long SLACK_MILLIS = 100;

    private record Attempt(String id, int number) {}

    private final List<Long> delaysMillis;
    private final long lostMillis;
    private final Consumer<String> violated;
    private final Map<String, Long> sentMillis = new HashMap<>();
    private final Map<Attempt, Long> failedMillis = new HashMap<>();
    private final Set<String> dead = new HashSet<>();

    /// Creates a ledger. `delaysMillis` holds the delay before each retry. An attempt whose delivery is lost takes
    /// at least `lostMillis`.
    public RetryLedger(List<Long> delaysMillis, long lostMillis, Consumer<String> violated) {
        this.delaysMillis = List.copyOf(delaysMillis);
        this.lostMillis = lostMillis;
        this.violated = violated;
    }

    public void sending(String id, long nowMillis) {
        sentMillis.put(id, nowMillis);
    }

    /// Records a delivery, which the consumer fails at once. Attempts count from 1.
    public void failed(String id, int attempt, long nowMillis) {
        if (attempt > 1 + delaysMillis.size())
            violated.accept(id + " had attempt " + attempt + " with " + delaysMillis.size() + " retries allowed");
        else checkTime(id, attempt - 1, nowMillis, "attempt " + attempt);
        failedMillis.putIfAbsent(new Attempt(id, attempt), nowMillis);
    }

    public void deadLettered(String id, long storedMillis) {
        checkTime(id, 1 + delaysMillis.size(), storedMillis, "the dead letter");
        dead.add(id);
    }

    /// Returns the retry delay after the given attempt, or 0 after the last one.
    public long delayMillis(int attempt) {
        return attempt <= delaysMillis.size() ? delaysMillis.get(attempt - 1) : 0;
    }

    public boolean isDeadLettered(String id) {
        return dead.contains(id);
    }

    private void checkTime(String id, int earlierAttempts, long nowMillis, String what) {
        long earliestMillis = Objects.requireNonNull(sentMillis.get(id), id);
        int receivedCount = 0;
        for (int attempt = 1; attempt <= earlierAttempts; attempt++) {
            var failed = failedMillis.get(new Attempt(id, attempt));
            earliestMillis = failed == null ? earliestMillis + lostMillis : failed + delayMillis(attempt);
            if (failed != null) receivedCount++;
        }
        if (nowMillis < earliestMillis - SLACK_MILLIS)
            violated.accept(what + " of " + id + " came " + (earliestMillis - nowMillis) + " ms early, after "
                    + receivedCount + " deliveries, with the retry delays " + delaysMillis);
    }
}
