// SPDX-License-Identifier: Apache-2.0
package io.trijet.dispatch.quota;

import io.trijet.dispatch.quota.QuotaEntities.Violation;
import io.trijet.environment.Clock;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.shard.request.ArrivedRequest;
import io.trijet.shard.request.RequestMemory;
import java.util.List;
import java.util.function.Supplier;

/// Rejects the requests of clients that are far above a quota. Thread-safe.
///
/// The rejection itself is delayed; otherwise a client that retries immediately would cause more load than before.
final class QuotaRejections {
    static final long DELAY_NANOS = RateLimit.SECOND / 5;

    private final Supplier<List<String>> shards;
    private final ThrottleQueue held;
    private final QuotaViolations violations;
    private final Clock clock;

    QuotaRejections(Supplier<List<String>> shards, ThrottleQueue held, QuotaViolations violations, Clock clock) {
        this.shards = shards;
        this.held = held;
        this.violations = violations;
        this.clock = clock;
    }

    /// Rejects the request after a delay. The error names the quota and where it applies: a broker name, or this
    /// node.
    void reject(ArrivedRequest request, int shard, Violation violation) {
        long now = clock.nanos();
        violations.rejected(violation, now);
        if (request.isOneWay()) return;
        var where = violation.kind().isRate() ? "broker name " + shards.get().get(shard) : "this node";
        var why = "[QUOTA] " + violation.who() + " exceeds " + violation.kind().key() + " = "
                + violation.kind().text(violation.limit()) + " at " + where
                + ": slow down, or ask the cluster's operators for a higher quota";
        var answer = Response.reject(ResponseCode.SYSTEM_BUSY, why);
        var bodiless = request.withBody(Response.NO_BODY);
        long bytes = why.length() + RequestMemory.headBytes(request);
        if (!held.hold(now + DELAY_NANOS, bytes, () -> bodiless.answer(answer))) request.answer(answer);
    }
}
