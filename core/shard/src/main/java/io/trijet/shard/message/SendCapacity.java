// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.message;

import io.trijet.cluster.BrokerMetric;
import io.trijet.environment.Meter;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.shard.append.PendingAppends;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/// Checks capacity for one more message: limits how many wait to be committed, and checks that the disk has space.
///
/// Owned by the shard's lane. `diskRejection` takes a number of bytes and returns why the disk cannot accept them; null
/// if it can.
public record SendCapacity(PendingAppends pending, LongFunction<@Nullable String> diskRejection, Meter meter) {
    /// Returns the error response if there is no capacity for a record of this size, otherwise null.
    @Nullable
    Response rejection(int bytes) {
        return pending.hasRoom(bytes) ? rejectionByDisk(bytes) : busy();
    }

    /// Returns the error response if there is no capacity for one of the broker's own small records, otherwise
    /// null. These records may exceed the normal limit on pending appends.
    @Nullable
    Response rejectionWithReserve(int bytes) {
        return pending.hasReserve() ? rejectionByDisk(bytes) : busy();
    }

    private Response busy() {
        meter.add(BrokerMetric.SENDS_BUSY, 1);
        return Response.reject(
                ResponseCode.SYSTEM_BUSY, "[OVERLOAD] too many sends are waiting for acknowledgement; try again");
    }

    private @Nullable Response rejectionByDisk(int bytes) {
        var why = diskRejection.apply(bytes);
        return why == null ? null : Response.reject(ResponseCode.SERVICE_NOT_AVAILABLE, why);
    }
}
