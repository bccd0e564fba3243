// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.wire;

import io.trijet.replication.Membership;

/// State of a member's data directory when the member last told it: what an older copy of the directory cannot know.
///
/// `run` and `runId` name the process run (see `RunHistory`), `term` is the highest term that
/// the member had promised, and below `position` it had everything that was safe on its disk.
/// A directory with another `directoryId` is another one: nothing said here is about it.
public record DirectoryState(String directoryId, long run, long runId, long term, long position) {
    /// The longest encoding.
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
