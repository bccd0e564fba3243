// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.takeover;

import java.util.Locale;

/// The assessment of one item of the old cluster.
public record Finding(Verdict verdict, String what, String name, String why) {
    /// The possible verdicts, most important first.
    public enum Verdict {
        /// The item is not supported: applications must change, or stop using it.
        REFUSED,
        /// The item behaves differently in Trijet, or needs a separate migration step.
        DIFFERS,
        /// Messages are pending on an old broker, and must drain before it is shut down.
        PENDING,
        WORKS;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }
}
