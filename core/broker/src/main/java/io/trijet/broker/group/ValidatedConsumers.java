// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.group;

import io.trijet.environment.Clock;
import io.trijet.environment.Tunable;
import io.trijet.shard.ShardContext;
import io.trijet.shard.append.AppendListener;
import io.trijet.shard.state.RecentForks;
import io.trijet.shard.state.StateChange;
import io.trijet.shard.state.StateMachine;
import java.time.Duration;
import java.util.LinkedHashMap;

/// Logs the consumers that have pulled long enough in the current generation to hold no older offset. They may seek
/// again, and read from followers. Owned by the shard's lane.
///
/// A consumer is a group and a topic on one host. One that cannot be recorded stays under validation.
final class ValidatedConsumers {
    private static final long PULLING_NANOS = Duration.ofMinutes(15).toNanos();

    /// The longest pause that counts as continuous pulling. After a longer one, the consumer may have restarted
    /// with its stored offsets.
    static final long PAUSE_NANOS = Duration.ofMinutes(5).toNanos();

    private static final Tunable MAX_CONSUMERS = new Tunable("ValidatedConsumers.MAX_CONSUMERS", 10_000, 1);
    private static final Tunable CHANGES_PER_SECOND = new Tunable("ValidatedConsumers.CHANGES_PER_SECOND", 100, 1);
    private static final long CONSUMER_BYTES = 144;

    private record Pulling(long sinceNanos, long lastNanos) {}

    private final StateMachine machine;
    private final RecentForks forks;
    private final Clock clock;
    private final int maxConsumers;
    private final int changesPerSecond;

    /// The period for which each consumer has pulled continuously, keyed by `RecentForks.consumerKey`, least
    /// recently served first.
    private final LinkedHashMap<String, Pulling> pulling = new LinkedHashMap<>();

    private int changeCount;

    ValidatedConsumers(ShardContext context, StateMachine machine, RecentForks forks) {
        this.machine = machine;
        this.forks = forks;
        clock = context.clock();
        maxConsumers = context.tuned(MAX_CONSUMERS);
        changesPerSecond = context.tuned(CHANGES_PER_SECOND);
    }

    void pulled(StaleOffsets.Reader reader) {
        var key = key(reader);
        long now = clock.nanos();
        var before = pulling.remove(key);
        long since = before == null || now - before.lastNanos > PAUSE_NANOS ? now : before.sinceNanos;
        if (now - since >= PULLING_NANOS && record(key)) return;
        pulling.put(key, new Pulling(since, now));
        if (pulling.size() > maxConsumers) pulling.pollFirstEntry();
    }

    /// Restarts the period for which a consumer must pull before it is exempt from offset validation. Called when
    /// it commits a stale offset, even for a queue that it does not pull.
    void startOver(StaleOffsets.Reader reader) {
        pulling.remove(key(reader));
    }

    private boolean record(String key) {
        if (forks.isRecovering() || changeCount >= changesPerSecond) return false;
        var recorded = machine.state().keyValues(RecentForks.VALIDATED);
        boolean fits = recorded.containsKey(key)
                || (recorded.size() < maxConsumers && machine.admission().freeBytes() > 0);
        if (!fits) return false;
        changeCount++;
        var change = new StateChange.KeyValuePut(
                RecentForks.VALIDATED, key, Long.toString(forks.lineage().lastTerm()));
        return machine.propose(change, AppendListener.NOBODY);
    }

    /// Resets the per-second limit on state changes. Once the offset validation that follows a data loss has ended,
    /// the leader also deletes the stored list of validated consumers.
    void everySecond() {
        changeCount = 0;
        var recorded = machine.state().keyValues(RecentForks.VALIDATED);
        if (recorded.isEmpty() || forks.lowest().isPresent()) return;
        for (var key : recorded.keySet().stream().limit(changesPerSecond).toList())
            machine.propose(new StateChange.KeyValueDeleted(RecentForks.VALIDATED, key), AppendListener.NOBODY);
    }

    void forgetPulls() {
        pulling.clear();
    }

    long bytes() {
        return CONSUMER_BYTES * pulling.size();
    }

    private static String key(StaleOffsets.Reader reader) {
        return RecentForks.consumerKey(reader.group(), reader.queue().topic(), reader.client());
    }
}
