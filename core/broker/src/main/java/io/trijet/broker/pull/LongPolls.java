// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.pull;

import io.trijet.broker.pull.WaitingPulls.Waiting;
import io.trijet.cluster.BrokerMetric;
import io.trijet.environment.Clock;
import io.trijet.environment.Connection;
import io.trijet.environment.Lane;
import io.trijet.environment.Meter;
import io.trijet.environment.Tunable;
import io.trijet.protocol.ResponseCode;
import io.trijet.shard.ShardContext;
import io.trijet.shard.view.SummedGauges;
import io.trijet.storage.index.QueueKey;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.Consumer;

/// Holds pulls until their queue is woken, their deadline passes or their connection closes. Owned by the shard's lane.
final class LongPolls {
    /// The number of bytes that woken pulls may read before other tasks get a turn.
    private static final Tunable STEP_BYTES = new Tunable("LongPolls.STEP_BYTES", 1 << 20, 1);
    /// The maximum number of waiting pulls that are served or expired before other tasks get a turn.
    static final Tunable MAX_AT_ONCE = new Tunable("LongPolls.MAX_AT_ONCE", 500, 1);

    private final Clock clock;
    private final Meter meter;
    private final Lane lane;
    private final PullAnswers answers;
    private final Consumer<PendingPull> whenWoken;
    private final SummedGauges gauges;
    private final int shardNumber;
    private final WaitingPulls<QueueKey, PendingPull> waiting;
    private final int stepBytes;
    private final int maxAtOnce;
    /// The queues whose waiting pulls must be retried. Each maps to a sequence number that marks the time of the
    /// wake-up, so that pulls parked later are not retried.
    private final SequencedMap<QueueKey, Long> woken = new LinkedHashMap<>();

    private boolean isWakeUpDue;
    private boolean isDraining;
    private final Set<Connection> watched = new HashSet<>();
    private final DueAlarm alarm;

    LongPolls(ShardContext context, PullAnswers answers, SummedGauges gauges, Consumer<PendingPull> whenWoken) {
        this.answers = answers;
        this.whenWoken = whenWoken;
        clock = context.clock();
        meter = context.meter();
        lane = context.lane();
        maxAtOnce = context.tuned(MAX_AT_ONCE);
        stepBytes = context.tuned(STEP_BYTES);
        this.gauges = gauges;
        shardNumber = context.number();
        waiting = new WaitingPulls<>(WaitingPulls.Limits.of(context.config().limits()), context.memory());
        alarm = new DueAlarm(context, this::expire);
    }

    /// Wakes all waiting pulls, and stops holding new ones.
    void drain() {
        isDraining = true;
        wakeAll();
    }

    /// Responds to the pulls that wait on a connection.
    void release(Connection connection) {
        respondEmpty(waiting.takeOf(connection));
    }

    void park(PendingPull pulling, long deadlineNanos) {
        var connection = pulling.exchange.connection();
        if (isDraining || deadlineNanos - clock.nanos() <= 0) {
            answers.respondEmpty(pulling);
            return;
        }
        var rejection =
                waiting.park(new Waiting<>(pulling.queue, connection, deadlineNanos, pulling.shrink(), pulling));
        if (pulling.exchange.rejectIfPresent(ResponseCode.POLLING_FULL, rejection)) {
            meter.add(BrokerMetric.PULLS_TOO_MANY, 1);
        } else {
            if (watched.add(connection)) connection.onClosed(lane, () -> forget(connection));
            setAlarm();
        }
    }

    private void forget(Connection connection) {
        watched.remove(connection);
        waiting.takeOf(connection);
        setAlarm();
    }

    /// Wakes the pulls that wait on a queue, usually because it has a new message. They are served at the end of
    /// the event loop iteration.
    void wake(QueueKey queue) {
        if (!waiting.anyAt(queue)) return;
        woken.put(queue, waiting.mark());
        if (isWakeUpDue) return;
        isWakeUpDue = true;
        lane.defer(this::serveWoken);
    }

    /// Serves a bounded number of woken pulls and then lets other tasks run, because a single message may wake all
    /// waiting pulls.
    private void serveWoken() {
        int left = maxAtOnce;
        long endBytes = answers.workBytes() + stepBytes;
        long begunNanos = clock.nanos();
        while (left > 0 && answers.workBytes() < endBytes && !woken.isEmpty()) {
            var next = woken.firstEntry();
            var waiters = waiting.takeAt(next.getKey(), next.getValue(), 1);
            if (waiters.isEmpty()) woken.pollFirstEntry();
            left -= waiters.size();
            for (var waiter : waiters) whenWoken.accept(waiter.pull());
            if (clock.nanos() - begunNanos > PullAnswers.STEP_NANOS) break;
        }
        // Queues take turns: one with many consumers may be woken again before all of them are served.
        var unfinished = woken.firstEntry();
        if (unfinished != null) woken.putLast(unfinished.getKey(), unfinished.getValue());
        isWakeUpDue = !woken.isEmpty();
        if (isWakeUpDue) lane.yieldThen(this::serveWoken);
        setAlarm();
    }

    void wakeAll() {
        waiting.places().forEach(this::wake);
    }

    /// Responds to a bounded number of expired pulls. If more have expired, the alarm fires again immediately.
    private void expire() {
        respondEmpty(waiting.takeDue(clock.nanos(), maxAtOnce));
    }

    private void respondEmpty(List<Waiting<QueueKey, PendingPull>> waiters) {
        for (var waiter : waiters) waiter.pull().exchange.guard(() -> answers.respondEmpty(waiter.pull()));
        setAlarm();
    }

    private void setAlarm() {
        gauges.set(BrokerMetric.PULLS_WAITING, shardNumber, waiting.count());
        waiting.nextDeadlineNanos().ifPresent(alarm::atNanos);
    }
}
