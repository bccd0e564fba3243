// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.protocol.body.GroupConfig;
import io.trijet.protocol.json.JsonObject;
import java.util.Locale;

/// The POP consumer groups.
enum PopGroup {
    WORKERS(16),
    /// Retries only once, so its messages are soon dead-lettered. An operator redrives some of them.
    IMPATIENT(1),
    /// Never acknowledges, so its popped messages stay in the broker state until the end of the run.
    SLEEPERS(16),
    /// Has an SQL filter, and an operator resets its offsets.
    SELECTIVE(16),
    /// Is offline while its topic grows (`AbsentGroup`).
    RETURNING(16);

    /// An invisible time that is longer than any run.
    static final long FOREVER_MILLIS = 3_600_000;

    private static final String SELECTED_SUFFIX = "7";
    /// The SQL filter of `SELECTIVE`. It is so long that each step of a search evaluates only a few messages.
    static final String FILTER = "KEYS ENDSWITH '" + SELECTED_SUFFIX + "' OR KEYS = '" + "x".repeat(4000) + "'";

    private final int retries;

    PopGroup(int retries) {
        this.retries = retries;
    }

    String groupName() {
        return name().toLowerCase(Locale.ROOT);
    }

    /// Returns true if the message with this id matches `FILTER`.
    static boolean isSelected(String id) {
        return id.endsWith(SELECTED_SUFFIX);
    }

    String topic() {
        return this == RETURNING ? AbsentGroup.TOPIC : SimulatedLoad.TOPIC;
    }

    boolean acknowledges() {
        return this != SLEEPERS;
    }

    /// Returns the maximum number of delivery attempts per message.
    int attempts() {
        return 1 + retries;
    }

    GroupConfig config() {
        return GroupConfig.named(groupName())
                .with(JsonObject.builder().put("retryMaxTimes", retries).build());
    }
}
