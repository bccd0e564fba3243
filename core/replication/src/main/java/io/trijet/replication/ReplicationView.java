// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication;

import io.trijet.environment.NodeId;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// An immutable picture of a shard's replication as this member knows it, for people, metrics and tests.
///
/// `trouble` says why nothing is acknowledged although this member leads, or why it does not count; empty when
/// all is well. `hasCaughtUp`: this member has been in sync, or has led, since it started. `cutBytes` and
/// `cutMessages` are what was cut here since the start, or what returning members told this leader that they
/// cut. `voters` says whose votes and copies count, as far as that is safe.
/// `changes` are the last ones of this member's standing, oldest first.
public record ReplicationView(
        String shard,
        ReplicationMode mode,
        NodeId self,
        Leadership leadership,
        Optional<NodeId> leader,
        long start,
        long end,
        long persistedEnd,
        long safeEnd,
        Acknowledgement acknowledgement,
        String trouble,
        boolean hasCaughtUp,
        long cutBytes,
        long cutMessages,
        VotersView voters,
        RecoveryStatus recovery,
        List<LeadershipChange> changes,
        List<ReplicaView> replicas) {

    /// The members whose votes and copies count (`raft`; elsewhere all). While they change, a majority of `next`
    /// is needed, too; otherwise `next` is empty.
    public record VotersView(Set<NodeId> now, Set<NodeId> next) {
        public VotersView {
            now = Set.copyOf(now);
            next = Set.copyOf(next);
        }

        public boolean isChanging() {
            return !next.isEmpty();
        }
    }

    /// One member of the shard. On a follower, only its own row and the leader's are exact.
    ///
    /// `end` is how far it has written, `flushed` how far it has forced; `inSync` whether it is connected and
    /// has caught up. `state` and `reason` come from the failure detector, `silentMillis` is the age of its
    /// last sign of life.
    public record ReplicaView(
            NodeId node,
            String role,
            long end,
            long flushed,
            long lagBytes,
            boolean inSync,
            MemberHealth.State state,
            String reason,
            long silentMillis) {}
}
