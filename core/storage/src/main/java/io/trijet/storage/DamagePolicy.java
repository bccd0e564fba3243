// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage;

/// Policy for damage below the durable mark that is found while a log is opened.
public enum DamagePolicy {
    /// Throws `DamagedLogException` and changes nothing.
    REFUSE,
    /// Leaves the damaged records in place as `CommitLog.corruptRanges` until they are repaired from a
    /// replica. If their extent is unknown or too large, does the same as `CUT`.
    REPAIR,
    /// Truncates the log before the first damaged record and moves the tail to `diverged/`. Until the tail has been
    /// refetched from a leader (`CommitLog.damage` is empty again), this replica lacks records that it
    /// acknowledged, so it must not lead, vote or confirm a promotion.
    CUT
}
