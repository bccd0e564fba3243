// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.takeover;

import java.util.Locale;

/// The outcome of copying one topic, group or user from the old cluster.
public record CopiedItem(Outcome outcome, String what, String name, String why) {
    /// In the order in which people want to know.
    public enum Outcome {
        /// It was not made: this cluster cannot have it.
        REFUSED,
        /// It was there with other settings, which stay.
        DIFFERS,
        MADE,
        /// It was there with the same settings.
        EQUAL;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }
}
