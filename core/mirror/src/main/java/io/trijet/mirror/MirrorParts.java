// SPDX-License-Identifier: Apache-2.0
package io.trijet.mirror;

import io.trijet.environment.Tuning;
import io.trijet.protocol.body.MessageQueue;
import java.time.Duration;

/// The state shared by the components of a mirror. `name` is the mirror's name; `notes` receives notices for the
/// operator.
record MirrorParts(
        String name, SiteQueues source, SiteQueues destination, MirrorTimer timer, MirrorNotes notes, Tuning tuning) {
    /// The maximum assumed clock skew between the sites. A search by time misses a copy whose timestamp precedes
    /// its original's by more.
    static final long MAX_CLOCK_SKEW_MILLIS = Duration.ofMinutes(5).toMillis();

    /// The minimum time for which a site is assumed to be unavailable when it loses data.
    static final Duration HISTORY_CHANGE = Duration.ofSeconds(1);

    /// Formats a queue for notices and error messages.
    static String text(MessageQueue queue) {
        return queue.topic() + " " + queue.brokerName() + "/" + queue.queueId();
    }
}
