// SPDX-License-Identifier: Apache-2.0
package io.trijet.mirror;

import io.trijet.environment.Tuning;
import io.trijet.protocol.body.MessageQueue;
import java.time.Duration;

/// The state shared by the components of a mirror. `name` is the mirror's name; `notes` receives notices for the
/// operator.
record MirrorParts(
        String name, SiteQueues source, SiteQueues destination, MirrorTimer timer, MirrorNotes notes, Tuning tuning) {
    /// The maximum assumed clock skew between the two clusters. A search for a message's copy starts this long
    /// before the original's store time, so a larger skew can make it miss the copy.
    static final long MAX_CLOCK_SKEW_MILLIS = Duration.ofMinutes(5).toMillis();

    /// The assumed minimum duration of an outage in which a cluster loses data. Two successful reads that are
    /// closer together than this cannot have a data loss between them.
    static final Duration HISTORY_CHANGE = Duration.ofSeconds(1);

    /// Formats a queue for notices and error messages.
    static String text(MessageQueue queue) {
        return queue.topic() + " " + queue.brokerName() + "/" + queue.queueId();
    }
}
