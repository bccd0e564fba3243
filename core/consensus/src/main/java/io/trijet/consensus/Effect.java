// SPDX-License-Identifier: Apache-2.0
package io.trijet.consensus;

/// An action that the driver must carry out, in list order (etcd: `Ready`).
public sealed interface Effect {
    /// Save the hard state durably before any later effect, since a vote must survive a crash.
    record SaveHardState(HardState hardState) implements Effect {}

    record Send(int to, RaftMessage message) implements Effect {}

    /// The role has changed. A new leader appends the record that opens its term and reports it with `Opened`.
    /// `why` is the reason, for logging.
    record ChangeRole(RaftRole role, long term, String why) implements Effect {}

    /// The leader's log is committed up to `position`, which always increases.
    record Commit(long position) implements Effect {}

    record ReadConfirmed(long token) implements Effect {}

    /// A read was rejected, because this member is not the leader or too many reads are pending.
    record ReadRejected(long token) implements Effect {}

    /// A leadership transfer began: accept no appends, so that the new leader can catch up.
    record Fence() implements Effect {}

    /// A transfer was rejected or failed: accept appends again. A successful one is reported as `ChangeRole`.
    record Unfence(String why) implements Effect {}

    /// An invariant is violated, so the node must stop. This member produces no further effects.
    record Fail(String why) implements Effect {}
}
