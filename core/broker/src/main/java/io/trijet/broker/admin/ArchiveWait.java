// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.admin;

import io.trijet.cluster.config.Limit;
import io.trijet.protocol.ResponseCode;
import io.trijet.shard.ShardContext;
import io.trijet.shard.request.Exchange;
import io.trijet.shard.request.RequestSteps;
import io.trijet.storage.record.ArchivedRecordException;
import java.time.Duration;

/// Holds requests while their messages are fetched from the archive. Owned by the shard's lane.
final class ArchiveWait {
    private static final long PAUSE_NANOS = Duration.ofMillis(20).toNanos();

    private final ShardContext context;

    ArchiveWait(ShardContext context) {
        this.context = context;
    }

    /// Schedules a retry, `again`, for a request whose message is still being fetched from the archive. If the
    /// message cannot be fetched or the request has timed out, rejects the request instead.
    void hold(ArchivedRecordException archived, Exchange exchange, RequestSteps steps, RequestSteps.Step again) {
        long waitedNanos = context.clock().nanos() - exchange.request().arrivedNanos();
        boolean isInTime = waitedNanos < context.config().limits().get(Limit.REQUEST_BUDGET);
        if (archived.isBeingFetched() && isInTime) {
            steps.after(PAUSE_NANOS, again);
            return;
        }
        exchange.reject(
                archived.isBeingFetched() ? ResponseCode.SYSTEM_BUSY : ResponseCode.SYSTEM_ERROR,
                archived.getMessage() + "; retry shortly");
    }
}
