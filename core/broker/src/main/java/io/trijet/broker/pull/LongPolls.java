// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.pull;

import io.trijet.cluster.BrokerMetric;
import io.trijet.environment.Clock;
import io.trijet.environment.Connection;
import io.trijet.environment.Job;
import io.trijet.environment.Lane;
import io.trijet.environment.ReadPriority;
import io.trijet.environment.Tunable;
import io.trijet.shard.ShardContext;
import io.trijet.shard.request.PollLimits;
import io.trijet.shard.request.WaitQueue;
import io.trijet.shard.view.SummedGauges;
import io.trijet.storage.index.QueueKey;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.function.Consumer;

/// Holds pulls until their queue is woken, their deadline passes or their connection closes. Owned by the shard's lane.
final class LongPolls implements WaitQueue.Listener<PendingPull> {
    /// The number of bytes that woken pulls may read before other tasks get a turn.
    private static final Tunable STEP_BYTES = new Tunable("LongPolls.STEP_BYTES", 1 << 20, 1);
    /// The maximum number of waiting pulls that are served before other tasks get a turn.
    static final Tunable MAX_AT_ONCE = new Tunable("LongPolls.MAX_AT_ONCE", 500, 1);

    private final Clock clock;
    private final Lane lane;
    private final PullAnswers answers;
    private final Consumer<PendingPull> whenWoken;
    private final SummedGauges gauges;
    private final int shardNumber;
    private final WaitQueue<QueueKey, PendingPull> waiting;
    private final int stepBytes;
    private final int maxAtOnce;
    /// The queues whose waiting pulls must be retried. Each maps to a sequence number that marks the time of the
    /// wake-up, so that pulls parked later are not retried.
    private final SequencedMap<QueueKey, Long> woken = new LinkedHashMap<>();

    private final Job serving;
    private boolean isDraining;

    LongPolls(ShardContext context, PullAnswers answers, SummedGauges gauges, Consumer<PendingPull> whenWoken) {
        this.answers = answers;
        this.whenWoken = whenWoken;
        clock = context.clock();
        lane = context.lane();
        maxAtOnce = context.tuned(MAX_AT_ONCE);
        stepBytes = context.tuned(STEP_BYTES);
        this.gauges = gauges;
        shardNumber = context.number();
        waiting = new WaitQueue<>(context, PollLimits.of(context.config().limits()), this);
        serving = Job.in(context.lane(), "serving woken pulls", ReadPriority.CLIENT, this::serveWoken);
    }

    /// Wakes all waiting pulls, and stops holding new ones.
    void drain() {
        isDraining = true;
        wakeAll();
    }

    /// Responds to the pulls that wait on a connection.
    void release(Connection connection) {
        for (var pulling : waiting.takeAllOf(connection)) pulling.exchange.guard(() -> expired(pulling));
    }

    void park(PendingPull pulling, long deadlineNanos) {
        if (isDraining || deadlineNanos - clock.nanos() <= 0) {
            answers.respondEmpty(pulling);
            return;
        }
        var rejection = waiting.add(pulling.queue, pulling.shrunk(), deadlineNanos, pulling);
        if (rejection.isPresent()) answers.rejectAsTooMany(pulling, rejection.get());
        else updateGauge();
    }

    /// Wakes the pulls that wait on a queue, usually because it has a new message. They are served at the end of
    /// the event loop iteration.
    void wake(QueueKey queue) {
        if (!waiting.anyAt(queue)) return;
        if (woken.isEmpty() && !serving.isActive()) lane.defer(serving::run);
        woken.put(queue, waiting.mark());
    }

    /// Serves a bounded number of woken pulls and then lets other tasks run, because a single message may wake all
    /// waiting pulls.
    private Job.Next serveWoken() {
        int left = maxAtOnce;
        long endBytes = answers.workBytes() + stepBytes;
        long begunNanos = clock.nanos();
        while (left > 0 && answers.workBytes() < endBytes && !woken.isEmpty()) {
            var next = woken.firstEntry();
            var waiter = waiting.takeFirst(next.getKey(), next.getValue());
            if (waiter.isEmpty()) woken.pollFirstEntry();
            else left--;
            waiter.ifPresent(whenWoken);
            if (clock.nanos() - begunNanos > PullAnswers.STEP_NANOS) break;
        }
        // Queues take turns: one with many consumers may be woken again before all of them are served.
        var unfinished = woken.firstEntry();
        if (unfinished != null) woken.putLast(unfinished.getKey(), unfinished.getValue());
        updateGauge();
        return woken.isEmpty() ? Job.Next.DONE : Job.Next.MORE;
    }

    void wakeAll() {
        waiting.keys().forEach(this::wake);
    }

    @Override
    public void expired(PendingPull pulling) {
        updateGauge();
        answers.respondEmpty(pulling);
    }

    @Override
    public void ended(PendingPull pulling) {
        updateGauge();
    }

    private void updateGauge() {
        gauges.set(BrokerMetric.PULLS_WAITING, shardNumber, waiting.count());
    }
}
