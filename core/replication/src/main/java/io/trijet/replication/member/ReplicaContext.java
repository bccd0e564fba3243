// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.member;

import io.trijet.environment.NodeId;
import io.trijet.replication.wire.MemberMessage;
import java.io.IOException;
import java.lang.foreign.MemorySegment;

/// The services that a member provides to its current role. On the shard's lane.
public interface ReplicaContext {
    /// Asks another member how it stands. Its answer carries the nonce that is returned.
    long greet(NodeId to);

    void send(NodeId to, MemberMessage message);

    /// Records of another member were appended here, `position` being that of the first one. Before they are
    /// written.
    void copied(long position, MemorySegment records) throws IOException;

    /// A number for a new conversation, higher than every one before.
    long nextLink();

    /// Whether the member gets the log from a leader here.
    default boolean feeds(NodeId member) {
        return true;
    }

    /// As leader: whether the member can delete its replica, because it is no longer needed and that decision is
    /// safe.
    default boolean canGiveUp(NodeId member) {
        return false;
    }

    /// The leader instructs this member to delete its replica.
    default void giveUpCopy() throws IOException {}

    /// False once the failure detector says that the member is DOWN.
    boolean isReachable(NodeId member);

    /// This member's promises count: it has forgotten nothing and its log is whole.
    boolean confirms();

    /// This member's standing may be another one now.
    void leadershipChanged();

    /// A broken invariant: the node must end.
    void fail(IOException why);
}
