// SPDX-License-Identifier: Apache-2.0
package io.trijet.mirror;

/// The mirroring status of one queue. `waiting` is the number of messages not yet copied, or -1 if unknown.
/// `behindMillis` is an upper bound on the age of the next message, and `succeededMillis` is the epoch time of the last
/// successful round, or 0. `gone` is the number of messages that the source deleted before they were copied. `trouble`
/// is the current error, or empty.
public record QueueStatus(
        String topic,
        String broker,
        int queue,
        long copied,
        long bytes,
        long waiting,
        long behindMillis,
        long succeededMillis,
        long gone,
        String trouble) {}
