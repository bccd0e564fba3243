// SPDX-License-Identifier: Apache-2.0
package io.trijet.dispatch.quota;

import static io.trijet.protocol.name.QuotaKind.BYTES_IN;
import static io.trijet.protocol.name.QuotaKind.MESSAGES_IN;

import io.trijet.environment.Clock;
import io.trijet.protocol.Request;
import io.trijet.protocol.name.QuotaKind;
import io.trijet.shard.request.ArrivedRequest;
import java.util.List;
import java.util.Optional;

/// Throttles producers: a message is stored immediately, and its response is delayed until the producer is within the
/// quota again.
///
/// Thread-safe. A producer that waits for its responses sends at the permitted rate, and its messages stay in order.
/// One that does not wait is soon rejected.
final class SendQuotas {
    /// The maximum delay of a response. Official clients time out after 3 s and resend the message.
    static final long MAX_DELAY_NANOS = RateLimit.SECOND;

    private static final int RESULT_BYTES = 200;

    private static final List<QuotaKind> RATES = List.of(MESSAGES_IN, BYTES_IN);

    private final ThrottleQueue held;
    private final QuotaViolations violations;
    private final Clock clock;

    SendQuotas(ThrottleQueue held, QuotaViolations violations, Clock clock) {
        this.held = held;
        this.violations = violations;
        this.clock = clock;
    }

    /// Charges the send to its quotas, or returns the violation for which it must be rejected.
    Optional<QuotaEntities.Violation> take(QuotaEntities entities, Request.Send send) {
        long now = clock.nanos();
        var violation = entities.worst(RATES, now);
        if (violation.isPresent() && violation.get().waitNanos() > MAX_DELAY_NANOS) return violation;
        entities.take(MESSAGES_IN, send.isBatch() ? MessageCounts.count(send.body()) : 1, now);
        entities.take(BYTES_IN, send.body().byteSize(), now);
        return Optional.empty();
    }

    /// Wraps an already charged request so that its response is delayed, if a quota is exceeded.
    ArrivedRequest slowed(QuotaEntities entities, ArrivedRequest request) {
        long now = clock.nanos();
        var violation = entities.worst(RATES, now);
        if (violation.isEmpty() || request.isOneWay()) return request;
        violations.slowed(violation.get(), now);
        long until = now + Math.min(violation.get().waitNanos(), MAX_DELAY_NANOS);
        var sender = request.submission();
        if (sender == null) return request.withResponsePath(new ThrottledResponse(request.connection(), held, until));
        return request.with(sender.replying(result -> {
            if (!held.hold(until, RESULT_BYTES, () -> sender.reply().accept(result)))
                sender.reply().accept(result);
        }));
    }
}
