// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.message;

import io.trijet.cluster.BrokerMetric;
import io.trijet.environment.Meter;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.shard.append.PendingAppends;
import java.util.function.BooleanSupplier;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/// Checks capacity for one more message: limits how many wait to be committed or indexed, and checks that the disk has
/// space.
///
/// Owned by the shard's lane. `diskRejection` takes a number of bytes and returns the error response if the disk
/// cannot accept them, otherwise null.
public record SendCapacity(
        PendingAppends pending,
        BooleanSupplier isIndexOverrun,
        LongFunction<@Nullable Response> diskRejection,
        Meter meter) {
    private static final String UNACKNOWLEDGED = "too many sends are waiting for acknowledgement";

    /// Returns the error response if there is no capacity for a record of this size, otherwise null.
    @Nullable
    Response rejection(int bytes) {
        if (isIndexOverrun.getAsBoolean()) return busy("too many messages are waiting to be indexed");
        return pending.hasRoom(bytes) ? diskRejection.apply(bytes) : busy(UNACKNOWLEDGED);
    }

    /// Returns the error response if there is no capacity for one of the broker's own small records, otherwise
    /// null. These records may exceed the normal limit on pending appends.
    @Nullable
    Response rejectionWithReserve(int bytes) {
        return pending.hasReserve() ? diskRejection.apply(bytes) : busy(UNACKNOWLEDGED);
    }

    private Response busy(String why) {
        meter.add(BrokerMetric.SENDS_BUSY, 1);
        return Response.reject(ResponseCode.SYSTEM_BUSY, "[OVERLOAD] " + why + "; try again");
    }
}
