// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.takeover;

import java.util.Locale;

/// The assessment of one item of the old cluster.
public record Finding(Verdict verdict, String what, String name, String why) {
    /// In the order in which people want to know.
    public enum Verdict {
        /// It has no place here: an application has to change, or do without.
        REFUSED,
        /// It works otherwise, or needs a step of its own.
        DIFFERS,
        /// It waits on an old broker, and has to leave before that is switched off.
        PENDING,
        WORKS;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }
}
