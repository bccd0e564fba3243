// SPDX-License-Identifier: Apache-2.0
package io.trijet.mirror;

import io.trijet.protocol.body.MessageQueue;
import java.time.Duration;
import java.util.function.Consumer;

/// What the pieces of a mirror share. `name` is the mirror's; `notes` hears what an operator should know.
record MirrorParts(String name, SiteQueues source, SiteQueues destination, MirrorTimer timer, Consumer<String> notes) {
    /// A copy is stored after its original, but by another site's clock. One that seems still earlier is not found.
    static final long CLOCKS_DIFFER_MILLIS = Duration.ofMinutes(5).toMillis();

    /// For people.
    static String text(MessageQueue queue) {
        return queue.topic() + " " + queue.brokerName() + "/" + queue.queueId();
    }
}
