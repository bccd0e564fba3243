// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.pull;

import io.trijet.shard.ShardContext;
import io.trijet.shard.request.PollLimits;
import io.trijet.shard.request.WaitQueue;
import io.trijet.shard.request.WaitReason;
import io.trijet.storage.index.QueueKey;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Holds pulls while their messages are loaded into the page cache. Owned by the shard's lane.
///
/// A pull waits here even beyond its poll time, because an empty response would claim that the queue has no message.
/// If its client disconnects, its load is dropped unless it has started. If it times out, the load keeps its turn, and
/// the consumer's next pull takes it over. Otherwise a consumer would never get to the front of a long queue of loads.
final class ColdPulls implements WaitQueue.Listener<ColdPulls.Loading> {
    /// The estimated heap size of a `Wanted` with its entry in `left`.
    private static final int WANTED_BYTES = 96;

    /// The place at which a consumer continues.
    private record Wanted(String group, QueueKey queue, long queueOffset) {
        static Wanted by(PendingPull pulling) {
            return new Wanted(pulling.pull.group(), pulling.queue, pulling.scanFrom);
        }
    }

    /// A pull and its load.
    static final class Loading {
        private final PendingPull pulling;
        private ConsumerLoads.@Nullable Load load;

        private Loading(PendingPull pulling) {
            this.pulling = pulling;
        }
    }

    private final ConsumerLoads loads;
    private final PullAnswers answers;
    private final WaitQueue<PendingPull, Loading> waiting;
    /// The unfinished loads of the pulls that have timed out.
    private final Map<Wanted, ConsumerLoads.Load> left = new HashMap<>();

    ColdPulls(ShardContext context, PullAnswers answers) {
        this.answers = answers;
        loads = new ConsumerLoads(context);
        waiting = new WaitQueue<>(context, PollLimits.ofBudget(WaitReason.COLD_MESSAGES), this);
    }

    /// Runs `retry` once the batch is loaded, unless the pull has ended by then.
    void park(PendingPull pulling, ColdBatch batch, Runnable retry) {
        var loading = new Loading(pulling);
        var exchange = pulling.shrunk();
        var wanted = Wanted.by(pulling);
        var rejection = waiting.add(pulling, exchange, exchange.timeoutNanos(pulling.deadlineNanos), loading);
        if (rejection.isEmpty() && !left.containsKey(wanted)) rejection = loads.rejection(batch, WANTED_BYTES);
        if (rejection.isPresent()) {
            answers.rejectAsTooMany(pulling, rejection.get());
            return;
        }
        Runnable whenLoaded = () -> {
            if (waiting.takeFirst(pulling, waiting.mark()).isPresent()) retry.run();
        };
        var load = left.remove(wanted);
        if (load == null) load = loads.submit(wanted.group, batch, WANTED_BYTES, whenLoaded);
        else load.reportTo(whenLoaded);
        loading.load = load;
    }

    /// Tells the waiting consumers to pull again, because the node may stop before their loads complete.
    void drain() {
        for (var loading : waiting.takeAll()) {
            ended(loading);
            loading.pulling.exchange.guard(() -> answers.respondUnread(loading.pulling));
        }
    }

    @Override
    public void expired(Loading loading) {
        var wanted = Wanted.by(loading.pulling);
        var load = loading.load;
        if (load != null && left.putIfAbsent(wanted, load) == null) load.reportTo(() -> left.remove(wanted));
        else ended(loading);
        answers.respondUnread(loading.pulling);
    }

    @Override
    public void ended(Loading loading) {
        if (loading.load != null) loading.load.cancel();
    }
}
