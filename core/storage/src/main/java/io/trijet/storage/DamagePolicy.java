// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage;

/// Policy for damage below the durable mark that is found while a log is opened.
public enum DamagePolicy {
    /// Throws `DamagedLogException` and changes nothing.
    REFUSE,
    /// Leaves the damaged records in place as `CommitLog.corruptRanges` until they are repaired from a
    /// replica. If their extent is unknown or too large, does the same as `CUT`.
    REPAIR,
    /// Moves everything from the first damaged record on to `diverged/` and ends the log before it. Until the
    /// log has been fetched from a leader up to its former end (`CommitLog.damage` is empty again) this member
    /// has less than it promised: it must not lead, vote or confirm a promotion.
    CUT
}
