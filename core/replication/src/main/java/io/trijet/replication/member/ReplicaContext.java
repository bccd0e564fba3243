// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.member;

import io.trijet.environment.NodeId;
import io.trijet.replication.wire.MemberMessage;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.Optional;

/// The services that a member provides to its current role. On the shard's lane.
public interface ReplicaContext {
    /// Sends a handshake request, and returns the nonce that the response will carry.
    long sendHello(NodeId to);

    void send(NodeId to, MemberMessage message);

    /// Called after replicated records were appended at `position`, and before they are written to the file.
    void copied(long position, MemorySegment records) throws IOException;

    /// Called before a snapshot replaces the log with an empty one that starts at `position`.
    default void beforeLogReset(long position) throws IOException {}

    /// Returns the state that the member reported in its last handshake, if there was one.
    Optional<MemberMessage.State> stateOf(NodeId member);

    /// Returns a new link (session id), which is higher than all earlier ones.
    long nextLink();

    /// Returns true if the leader should replicate the log to `member`.
    default boolean replicatesTo(NodeId member) {
        return true;
    }

    /// Returns true if this leader may instruct `member` to delete its replica: the replica is no longer needed,
    /// and that decision is committed.
    default boolean canDeleteReplica(NodeId member) {
        return false;
    }

    /// Deletes this member's replica, as instructed by the leader.
    default void deleteReplica() throws IOException {}

    /// Returns false if the failure detector considers the member DOWN.
    boolean isReachable(NodeId member);

    /// Returns true if this member counts toward a quorum: it has lost no hard state, and its log and broker state
    /// are intact.
    boolean confirms();

    /// Called when this member's role or its known leader may have changed.
    void leadershipChanged();

    /// Stops the node because of a disk failure or a violated invariant.
    void fail(IOException why);
}
