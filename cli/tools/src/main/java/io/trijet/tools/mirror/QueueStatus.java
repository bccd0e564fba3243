// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.mirror;

/// Progress of one queue's copy. `waiting` is the number of messages yet to be copied, `behindMillis` how long ago
/// the next was stored at most, `gone` the number that the source had deleted before they were copied. `trouble` is
/// empty while all goes well.
public record QueueStatus(
        String topic,
        String broker,
        int queue,
        long copied,
        long bytes,
        long waiting,
        long behindMillis,
        long gone,
        String trouble) {}
