// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.takeover;

import java.util.Locale;

/// The outcome of copying one topic, group or user from the old cluster.
public record CopiedItem(Outcome outcome, String what, String name, String why) {
    /// The possible outcomes, most important first.
    public enum Outcome {
        /// The item was not created, because this cluster cannot accept it.
        REFUSED,
        /// The item already exists with different settings, which were left unchanged.
        DIFFERS,
        MADE,
        /// The item already exists with the same settings.
        EQUAL;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }
}
