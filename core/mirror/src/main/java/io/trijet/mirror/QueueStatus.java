// SPDX-License-Identifier: Apache-2.0
package io.trijet.mirror;

/// Progress of one queue's copy. `waiting` is the number of messages yet to be copied, or -1 while that is not known.
/// `behindMillis` is how long ago the next was stored at most, `succeededMillis` the epoch time of the last round
/// without a failure, or 0. `gone` is the number that the source had deleted before they were copied. `trouble` is
/// empty while all goes well.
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
