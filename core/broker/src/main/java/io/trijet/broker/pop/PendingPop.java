// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.pop;

import io.trijet.broker.filter.SqlFilter;
import io.trijet.broker.pull.ConsumerLoads;
import io.trijet.protocol.Request;
import io.trijet.shard.request.Exchange;
import io.trijet.shard.state.AccessTable;
import java.time.Duration;
import java.util.Optional;

/// One pop request from its arrival to its response. `access` are the users and policies under which its sender was
/// authorized. It began at `begunNanos`, and waits for messages until `deadlineNanos`. With `onlyReports`, the consumer
/// only asks whether there is something to pop and receives no messages. `hasMetCold` is true once the pop has met a
/// message that was not in the page cache.
record PendingPop(
        Request.Pop request,
        Optional<SqlFilter> filter,
        Exchange exchange,
        AccessTable access,
        long deadlineNanos,
        long begunNanos,
        boolean onlyReports,
        boolean hasMetCold) {
    /// The minimum time that a pop may spend searching for matching messages, even if its poll time is zero.
    private static final long MIN_SEARCH_NANOS = Duration.ofMillis(250).toNanos();

    private static final int FIXED_BYTES = 456;

    /// The group and topic of a pop. Pops with the same key compete for the same messages.
    record Key(String group, String topic) {}

    Key key() {
        return new Key(request.group(), request.topic());
    }

    /// Returns the deadline for searching the queues for a matching message. If it passes, the group's next pop
    /// continues the search.
    long searchDeadlineNanos() {
        long earliestEndNanos = begunNanos + (hasMetCold ? ConsumerLoads.PATIENCE_NANOS : MIN_SEARCH_NANOS);
        return deadlineNanos - earliestEndNanos > 0 ? deadlineNanos : earliestEndNanos;
    }

    /// Returns true if the poll time is too short for cold reads. An empty response then means "no message" to the
    /// consumer, and not a timeout.
    boolean isShortPoll() {
        return deadlineNanos - begunNanos < ConsumerLoads.PATIENCE_NANOS;
    }

    PendingPop afterColdRead() {
        return new PendingPop(request, filter, exchange, access, deadlineNanos, begunNanos, onlyReports, true);
    }

    /// Returns the approximate heap size of this request.
    int roughBytes() {
        int characters = request.group().length() + request.attemptId().length();
        return FIXED_BYTES
                + 2 * characters
                + request.subscription().roughBytes()
                + exchange.request().fields().bytes()
                + filter.map(SqlFilter::roughBytes).orElse(0);
    }
}
