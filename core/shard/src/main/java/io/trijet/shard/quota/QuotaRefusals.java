// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.quota;

import io.trijet.environment.Clock;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.shard.quota.Payers.Excess;
import io.trijet.shard.request.ArrivedRequest;
import java.util.List;
import java.util.function.Supplier;

/// Rejects the requests of clients that are far above a quota. Thread-safe.
///
/// The rejection itself is delayed; otherwise a client that retries immediately would cause more load than before.
final class QuotaRefusals {
    static final long DELAY_NANOS = RateLimit.SECOND / 5;

    private final Supplier<List<String>> shards;
    private final HeldBack held;
    private final Excesses excesses;
    private final Clock clock;

    QuotaRefusals(Supplier<List<String>> shards, HeldBack held, Excesses excesses, Clock clock) {
        this.shards = shards;
        this.held = held;
        this.excesses = excesses;
        this.clock = clock;
    }

    /// `where` is what the quota counts for: a broker name, or this node.
    void refuse(ArrivedRequest request, int shard, Excess excess) {
        long now = clock.nanos();
        excesses.refused(excess, now);
        if (request.isOneWay()) return;
        var where = excess.kind().isRate() ? "broker name " + shards.get().get(shard) : "this node";
        var why = "[QUOTA] " + excess.who() + " exceeds " + excess.kind().key() + " = " + excess.kind().text(excess.limit()) + " at " + where + ": slow down, or ask the cluster's operators for a higher quota";
        var answer = Response.refuse(ResponseCode.SYSTEM_BUSY, why);
        var bodiless = request.withBody(Response.NO_BODY);
        if (!held.hold(now + DELAY_NANOS, why.length(), () -> bodiless.answer(answer))) request.answer(answer);
    }
}
