// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.pull;

import io.trijet.cluster.BrokerMetric;
import io.trijet.environment.Meter;
import io.trijet.protocol.ResponseCode;
import io.trijet.shard.ShardContext;
import io.trijet.storage.Log;
import java.util.LinkedHashSet;
import java.util.Set;

/// Holds pulls while their messages are loaded into the page cache. Owned by the shard's lane.
///
/// A pull waits here even beyond its deadline, because an empty response would claim that the queue has no message.
final class LoadingPulls {
    private final ConsumerLoads loads;
    private final PullAnswers answers;
    private final Meter meter;
    private final Set<PendingPull> waiting = new LinkedHashSet<>();

    LoadingPulls(ShardContext context, Log log, PullAnswers answers) {
        this.answers = answers;
        loads = new ConsumerLoads(context, log);
        meter = context.meter();
    }

    /// Runs `retry` once the batch is loaded, unless the pull has ended by then.
    void park(PendingPull pulling, ColdBatch batch, Runnable retry) {
        var rejection = loads.submit(pulling.pull.group(), batch, pulling.shrink(), () -> {
            if (waiting.remove(pulling)) retry.run();
        });
        if (pulling.exchange.rejectIfPresent(ResponseCode.POLLING_FULL, rejection))
            meter.add(BrokerMetric.PULLS_TOO_MANY, 1);
        else waiting.add(pulling);
    }

    /// Tells the waiting consumers to pull again, because the node may stop before their loads complete.
    void drain() {
        for (var pulling : waiting) pulling.exchange.guard(() -> answers.respondUnread(pulling));
        waiting.clear();
    }
}
