// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.pull;

import io.trijet.shard.ShardContext;
import io.trijet.shard.request.PollLimits;
import io.trijet.shard.request.WaitQueue;
import io.trijet.shard.request.WaitReason;
import org.jspecify.annotations.Nullable;

/// Holds pulls while their messages are loaded into the page cache. Owned by the shard's lane.
///
/// A pull waits here even beyond its poll time, because an empty response would claim that the queue has no message.
/// Once its client has timed out or disconnected, the pull ends, and its load is dropped unless it has started.
final class ColdPulls implements WaitQueue.Listener<ColdPulls.Loading> {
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

    ColdPulls(ShardContext context, PullAnswers answers) {
        this.answers = answers;
        loads = new ConsumerLoads(context);
        waiting = new WaitQueue<>(context, PollLimits.ofBudget(WaitReason.COLD_MESSAGES), this);
    }

    /// Runs `retry` once the batch is loaded, unless the pull has ended by then.
    void park(PendingPull pulling, ColdBatch batch, Runnable retry) {
        var loading = new Loading(pulling);
        var exchange = pulling.shrunk();
        var rejection = waiting.add(pulling, exchange, exchange.timeoutNanos(pulling.deadlineNanos), loading)
                .or(() -> loads.rejection(batch, 0));
        if (rejection.isPresent()) {
            answers.rejectAsTooMany(pulling, rejection.get());
            return;
        }
        loading.load = loads.submit(pulling.pull.group(), batch, 0, () -> {
            if (waiting.takeFirst(pulling, waiting.mark()).isPresent()) retry.run();
        });
    }

    /// Tells the waiting consumers to pull again, because the node may stop before their loads complete.
    void drain() {
        for (var loading : waiting.takeAll()) loading.pulling.exchange.guard(() -> expired(loading));
    }

    @Override
    public void expired(Loading loading) {
        ended(loading);
        answers.respondUnread(loading.pulling);
    }

    @Override
    public void ended(Loading loading) {
        if (loading.load != null) loading.load.cancel();
    }
}
