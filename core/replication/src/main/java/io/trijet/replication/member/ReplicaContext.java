// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.member;

import io.trijet.environment.NodeId;
import io.trijet.replication.wire.MemberMessage;
import java.io.IOException;
import java.lang.foreign.MemorySegment;

/// Services of a member for the role that it is in. On the shard's lane.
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

    /// As leader: whether the member can delete its copy of the log. Nobody needs it, and that is safe.
    default boolean canGiveUp(NodeId member) {
        return false;
    }

    /// The leader says that this member is to have no copy.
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
