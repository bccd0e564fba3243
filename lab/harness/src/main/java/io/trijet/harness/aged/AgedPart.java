// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.aged;

import java.util.Locale;

/// A measurement that `--parts` can select.
enum AgedPart {
    BACKLOG,
    DELETION,
    FAILOVER,
    START,
    DAMAGE,
    REBUILD,
    SINGLE,
    COPY,
    KEPT;

    /// Returns whether this is measured on an aged cluster, rather than on one broker.
    boolean needsAge() {
        return this != SINGLE && this != COPY && this != KEPT;
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
