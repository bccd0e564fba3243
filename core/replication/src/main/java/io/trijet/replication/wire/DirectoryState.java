// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.wire;

import io.trijet.replication.Membership;

/// The state of a member's data directory as the member last reported it, which an older copy of the directory cannot
/// know.
///
/// `run` and `runId` identify the process run (see `RunHistory`), `term` is the highest term that the member had
/// promised, and below `position` it had all safe records on its disk. This state says nothing about a directory with a
/// different `directoryId`.
public record DirectoryState(String directoryId, long run, long runId, long term, long position) {
    /// The maximum encoded size.
    public static final int MAX_BYTES = 2 + Membership.MAX_NAME_BYTES + 4 * Long.BYTES;

    public DirectoryState at(long further) {
        return new DirectoryState(directoryId, run, runId, term, further);
    }

    public void write(BigEndianWriter to) {
        to.putText(directoryId).putLong(run).putLong(runId).putLong(term).putLong(position);
    }

    public static DirectoryState read(BigEndianReader from) throws MalformedMemberMessageException {
        return new DirectoryState(
                from.getText(Membership.MAX_NAME_BYTES),
                from.getNatural("run"),
                from.getLong(),
                from.getNatural("term"),
                from.getNatural("position"));
    }
}
