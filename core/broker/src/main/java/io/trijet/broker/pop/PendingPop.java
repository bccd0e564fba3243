// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.pop;

import io.trijet.broker.filter.SqlFilter;
import io.trijet.protocol.Request;
import io.trijet.shard.request.Exchange;
import io.trijet.shard.state.AccessTable;
import java.util.Optional;

/// One pop request from its arrival to its response. `access` are the users and policies under which its sender was
/// authorized. It waits for messages until `deadlineNanos`, and may search at least until `earliestEndNanos`. With
/// `onlyReports`, the consumer only asks whether there is something to pop and receives no messages.
record PendingPop(
        Request.Pop request,
        Optional<SqlFilter> filter,
        Exchange exchange,
        AccessTable access,
        long deadlineNanos,
        long earliestEndNanos,
        boolean onlyReports) {
    private static final int FIXED_BYTES = 448;

    /// The group and topic of a pop. Pops with the same key compete for the same messages.
    record Key(String group, String topic) {}

    Key key() {
        return new Key(request.group(), request.topic());
    }

    /// Returns the deadline for searching the queues for a matching message. If it passes, the group's next pop
    /// continues the search.
    long searchDeadlineNanos() {
        return deadlineNanos - earliestEndNanos > 0 ? deadlineNanos : earliestEndNanos;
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
