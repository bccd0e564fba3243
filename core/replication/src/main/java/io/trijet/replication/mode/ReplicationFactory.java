// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.mode;

import io.trijet.consensus.VotingConfiguration;
import io.trijet.environment.Disk;
import io.trijet.environment.NodeId;
import io.trijet.replication.Fork;
import io.trijet.replication.Replication;
import io.trijet.replication.ReplicationMode;
import io.trijet.replication.election.ConfigurationHistory;
import io.trijet.replication.log.ReplicationParts;
import io.trijet.replication.state.ForkStore;
import io.trijet.replication.state.HardStateStore;
import io.trijet.replication.state.RunHistory;
import java.io.IOException;
import java.util.List;

/// Creates the replication of a shard for its mode.
public final class ReplicationFactory {
    private ReplicationFactory() {}

    /// Loads the member's hard state, records this startup on disk, and creates the replication for `mode`. Nothing
    /// is sent until `Replication.start` is called on the shard's lane.
    public static Replication open(ReplicationMode mode, ReplicationParts parts) throws IOException {
        int members = parts.membership().members().size();
        check(mode, members);
        var store = new HardStateStore(parts.memory(), parts.membership().isInitialMember());
        store.allocate();
        return switch (mode) {
            case SINGLE -> new StandaloneReplication(parts, store);
            case ASYNC, SYNC -> new FixedLeaderReplication(mode, parts, store);
            case RAFT -> new RaftReplication(parts, store);
        };
    }

    /// Returns the current id of a member's data directory. This is the original id, `formatted`, unless a new one
    /// was assigned, for example after a rollback or a forced recovery. `memory` is the directory of the hard
    /// state.
    public static String directoryId(Disk memory, String formatted) throws IOException {
        return RunHistory.directoryIdIn(memory).orElse(formatted);
    }

    /// Lets a stopped member count toward a quorum again at its next start, although its data directory was rolled
    /// back and may have lost acknowledged data. `memory` is the directory of the hard state. Returns false if the
    /// member has never run this software version.
    public static boolean acceptLoss(Disk memory) throws IOException {
        var store = new HardStateStore(memory, false);
        store.forks().add(new Fork(Fork.Cause.ROLLBACK, store.remembered().term() + 1, 0));
        store.save(store.remembered().withoutOpened());
        return RunHistory.acceptLoss(memory);
    }

    /// Initializes the hard state of a new member whose log was copied from another cluster. That log ends at
    /// position `end` in `term`. `memory` is the directory of the hard state, and `members` are the new cluster's
    /// nodes, ordered by number. Durable on return.
    public static void beginAt(Disk memory, List<NodeId> members, long term, long end) throws IOException {
        HardStateStore.beginAt(memory, term);
        ConfigurationHistory.beginAt(memory, members, term, end);
        ForkStore.write(memory, new Fork(Fork.Cause.RESTORE, term + 1, end));
    }

    /// Records in a new member's directory that its cluster is an empty replacement for a lost cluster. Durable on
    /// return.
    public static void beginRebuilt(Disk memory) throws IOException {
        ForkStore.write(memory, new Fork(Fork.Cause.REBUILD, 1, 0));
    }

    private static void check(ReplicationMode mode, int members) {
        boolean fits = switch (mode) {
            case SINGLE -> members == 1;
            case ASYNC -> true;
            case SYNC -> members >= 2;
            case RAFT -> members <= VotingConfiguration.MAX_NUMBERS;
        };
        if (!fits)
            throw new IllegalArgumentException("mode " + mode + " does not support " + members
                    + " members: single has exactly one, sync needs a replica to wait for, and raft allows at most "
                    + VotingConfiguration.MAX_NUMBERS);
    }
}
