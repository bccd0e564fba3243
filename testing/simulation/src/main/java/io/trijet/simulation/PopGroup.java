// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.protocol.body.GroupConfig;
import io.trijet.protocol.json.JsonObject;
import java.util.Locale;

/// The POP consumer groups.
enum PopGroup {
    WORKERS(16),
    /// Its messages are among the dead letters soon, and an operator redrives some.
    IMPATIENT(1),
    /// Never acknowledges anything: what it popped is in the state until the end of the run.
    SLEEPERS(16),
    /// Has an SQL filter, and an operator resets its offsets.
    SELECTIVE(16),
    /// Is away while its topic grows (`AbsentGroup`).
    RETURNING(16);

    /// Longer than any run.
    static final long FOR_GOOD_MILLIS = 3_600_000;

    private static final String SELECTED_SUFFIX = "7";
    /// The filter of `SELECTIVE`. It is so long that one step of a search looks at a few messages only.
    static final String FILTER = "KEYS ENDSWITH '" + SELECTED_SUFFIX + "' OR KEYS = '" + "x".repeat(4000) + "'";

    private final int retries;

    PopGroup(int retries) {
        this.retries = retries;
    }

    String named() {
        return name().toLowerCase(Locale.ROOT);
    }

    /// Whether the message with this id matches `FILTER`.
    static boolean isSelected(String id) {
        return id.endsWith(SELECTED_SUFFIX);
    }

    String topic() {
        return this == RETURNING ? AbsentGroup.TOPIC : SimulatedLoad.TOPIC;
    }

    boolean acknowledges() {
        return this != SLEEPERS;
    }

    /// A message is given out so often.
    int attempts() {
        return 1 + retries;
    }

    GroupConfig config() {
        return GroupConfig.named(named())
                .with(JsonObject.builder().put("retryMaxTimes", retries).build());
    }
}
