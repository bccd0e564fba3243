// SPDX-License-Identifier: Apache-2.0
package io.trijet.dispatch.quota;

import static io.trijet.protocol.name.QuotaKind.BYTES_OUT;
import static io.trijet.protocol.name.QuotaKind.MESSAGES_OUT;

import io.trijet.environment.Clock;
import io.trijet.protocol.PullSysFlag;
import io.trijet.protocol.Request;
import io.trijet.protocol.Result;
import io.trijet.protocol.name.QuotaKind;
import io.trijet.shard.request.ArrivedRequest;
import io.trijet.shard.request.RequestMemory;
import java.util.List;

/// Throttles consumers: what they receive is counted, and their next pull or pop is delayed until they are within the
/// quota again. Thread-safe.
final class PullQuotas {
    /// The maximum delay of a long-polling pull. Its client polls for 15 s and times out after 30 s.
    static final long MAX_PULL_DELAY_NANOS = 5 * RateLimit.SECOND;
    /// The maximum delay of a long-polling pop. Its client times out a few seconds after the polling time.
    static final long MAX_POP_DELAY_NANOS = 2 * RateLimit.SECOND;

    static final long MAX_DELAY_NANOS = RateLimit.SECOND;
    /// The estimated heap size of a delayed pull, excluding its frame.
    private static final int BYTES = 1000;

    private static final List<QuotaKind> RATES = List.of(MESSAGES_OUT, BYTES_OUT);

    /// Receives the quota decision for a pull.
    interface Outcome {
        /// Called if the pull is within its quotas. The given request is wrapped so that its response is
        /// charged to those quotas.
        void serve(ArrivedRequest counted);

        /// Called on the lane when a throttled pull's delay is over and its quotas must be checked again.
        void recheck();

        void reject(QuotaEntities.Violation violation);
    }

    private final ThrottleQueue held;
    private final QuotaViolations violations;
    private final Clock clock;

    PullQuotas(ThrottleQueue held, QuotaViolations violations, Clock clock) {
        this.held = held;
        this.violations = violations;
        this.clock = clock;
    }

    /// Returns the latest time until which the pull may be delayed.
    long deadlineNanos(Request.Pull pull) {
        boolean isLongPoll = PullSysFlag.has(pull.sysFlag(), PullSysFlag.SUSPEND);
        return clock.nanos() + (isLongPoll ? MAX_PULL_DELAY_NANOS : MAX_DELAY_NANOS);
    }

    long deadlineNanos(Request.Pop pop) {
        return clock.nanos() + (pop.pollMillis() > 0 ? MAX_POP_DELAY_NANOS : MAX_DELAY_NANOS);
    }

    void check(QuotaEntities entities, ArrivedRequest request, long deadlineNanos, Outcome outcome) {
        long now = clock.nanos();
        var violation = entities.worst(RATES, now);
        if (violation.isEmpty()) {
            outcome.serve(counted(entities, request));
            return;
        }
        // A version 5 consumer waits in its session, which knows its deadline and the other broker names.
        if (request.submission() != null) {
            violations.slowed(violation.get(), now);
            request.answer(new Result.Throttled(violation.get().waitNanos()));
            return;
        }
        long until = now + violation.get().waitNanos();
        long bytes = BYTES + request.fields().bytes() + request.body().byteSize() + RequestMemory.decodedBytes(request);
        boolean waits = deadlineNanos - until >= 0 && held.hold(until, bytes, outcome::recheck);
        if (waits) violations.slowed(violation.get(), now);
        else outcome.reject(violation.get());
    }

    /// Wraps the request so that its response is charged to the quotas. An empty response counts as one message, so
    /// that a client that polls in a tight loop is throttled too.
    private ArrivedRequest counted(QuotaEntities entities, ArrivedRequest request) {
        CountedResponse.Counter counter = (messages, bytes) -> {
            long now = clock.nanos();
            entities.take(MESSAGES_OUT, Math.max(1, messages), now);
            entities.take(BYTES_OUT, bytes, now);
        };
        var sender = request.submission();
        if (sender == null) return request.withResponsePath(new CountedResponse(request.connection(), counter));
        return request.with(sender.replying(result -> {
            if (result instanceof Result.Popped popped)
                counter.count(popped.messages().size(), popped.bytes());
            else counter.count(0, 0);
            sender.reply().accept(result);
        }));
    }
}
