// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.wire;

import io.trijet.consensus.VotingConfiguration;
import io.trijet.environment.NodeId;
import io.trijet.replication.Membership;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;

/// The data directories that may vote and count in a shard (`raft`), provided that their members are among its voters:
/// one directory id per member, in member order; empty for a member that has none. Each change is a record in the log;
/// `position` is the end of that record, and a member knows only committed changes. Of two values, the one with the
/// higher position applies.
///
/// A directory that is not listed here may have forgotten a vote or a promise (a wiped disk): it replicates the log as
/// a learner, and does not count, until a majority of the others has committed a record that names it.
public record Voters(long position, List<String> directoryIds) {
    /// The maximum number of entries, one per member number.
    public static final int MAX_COUNT = VotingConfiguration.MAX_NUMBERS;

    /// The placeholder that a member uses until it learns the shard's voters.
    public static final Voters UNKNOWN = new Voters(-1, List.of());

    public Voters {
        directoryIds = List.copyOf(directoryIds);
        if (directoryIds.size() > MAX_COUNT)
            throw new IllegalArgumentException(
                    "a broker name can have at most " + MAX_COUNT + " members, got " + directoryIds.size());
    }

    /// Returns the data directories of the cluster's initial members, which may vote until a log record changes the
    /// list. Returns `UNKNOWN` if the local directory is not one of them.
    public static Voters initialMembers(Membership membership) {
        if (!membership.isInitialMember()) return UNKNOWN;
        var directoryIds = new ArrayList<String>();
        for (var name : membership.names())
            directoryIds.add(membership.initialMembers().getOrDefault(new NodeId(name), ""));
        return new Voters(0, directoryIds);
    }

    public boolean counts(int member, String directoryId) {
        return member < directoryIds.size() && !directoryId.isEmpty() && directoryId.equals(directoryIds.get(member));
    }

    /// Returns a copy in which `member` has the given directory id, as of a record that ends at `end`.
    public Voters with(int member, String directoryId, long end) {
        var changed = new ArrayList<>(directoryIds);
        while (changed.size() <= member) changed.add("");
        changed.set(member, directoryId);
        return new Voters(end, changed);
    }

    public boolean isNewerThan(Voters other) {
        return position > other.position;
    }

    public void write(BigEndianWriter to) {
        to.putLong(position).putShort(directoryIds.size());
        for (var directoryId : directoryIds) to.putText(directoryId);
    }

    public MemorySegment encoded() {
        var to = new BigEndianWriter(10 + MAX_COUNT * (2 + Membership.MAX_NAME_BYTES));
        write(to);
        return to.written();
    }

    public static Voters read(BigEndianReader from) throws MalformedMemberMessageException {
        long position = from.getLong();
        int count = from.getShort();
        if (count > MAX_COUNT) throw new MalformedMemberMessageException(count + " voters");
        var directoryIds = new ArrayList<String>(count);
        for (int i = 0; i < count; i++) directoryIds.add(from.getText(Membership.MAX_NAME_BYTES));
        return new Voters(position, directoryIds);
    }

    /// Describes the voters for log messages. `names` are the known node names, indexed by member number.
    public static String describe(Voters voters, List<String> names) {
        var text = new StringJoiner(" ");
        for (int i = 0; i < Math.min(names.size(), voters.directoryIds.size()); i++)
            if (!names.get(i).isEmpty()) text.add(names.get(i) + "=" + voters.directoryIds.get(i));
        return text.toString();
    }
}
