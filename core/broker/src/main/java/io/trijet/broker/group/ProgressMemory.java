// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.group;

import io.trijet.environment.MemoryAccount;
import io.trijet.environment.MemoryHolder;
import io.trijet.protocol.ResponseCode;
import io.trijet.shard.ShardContext;
import io.trijet.shard.request.Charge;
import io.trijet.shard.request.Exchange;

/// Counts the queries for consumer progress in the share `REQUESTS`. One can take tens of megabytes, which it keeps
/// while it yields the lane or waits for offsets to be committed. Owned by the shard's lane.
final class ProgressMemory {
    /// The divisor of a query's size that gives the request memory it must leave free for sends and smaller
    /// queries.
    private static final int SPARE_DIVISOR = 4;

    private final MemoryAccount account;

    ProgressMemory(ShardContext context) {
        account = context.account(MemoryHolder.PROGRESS_QUERIES);
    }

    Reservation open(Exchange exchange) {
        return new Reservation(exchange);
    }

    /// The memory reserved for one query, which is released when the request completes.
    final class Reservation {
        private final Exchange exchange;
        private final Charge charge;

        private Reservation(Exchange exchange) {
            this.exchange = exchange;
            charge = exchange.retainIn(account);
        }

        /// Reserves more memory. If there is no room, rejects the query as busy and returns false.
        boolean growOrReject(long bytes) {
            if (!account.admits(bytes, (charge.bytes() + bytes) / SPARE_DIVISOR)) {
                exchange.reject(ResponseCode.SYSTEM_BUSY, account.reject());
                return false;
            }
            charge.set(charge.bytes() + bytes);
            return true;
        }
    }
}
