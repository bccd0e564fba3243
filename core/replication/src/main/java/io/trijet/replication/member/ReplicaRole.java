// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.member;

import io.trijet.environment.NodeId;
import io.trijet.replication.Leadership;
import io.trijet.replication.log.ReplicatedLog;
import io.trijet.replication.wire.MemberMessage;
import io.trijet.replication.wire.MemberMessage.Hello;
import java.io.IOException;
import java.util.List;

/// The role of a member in one term: leader, follower, or about to open the term. On the shard's lane.
public interface ReplicaRole extends ReplicatedLog.Pass {
    /// Returns the role's display name: `leader`, `follower` or `opening`.
    String name();

    Leadership leadership();

    /// Handles another member's handshake.
    void hello(NodeId from, Hello hello) throws IOException;

    /// Handles a message of the current term.
    void received(NodeId from, MemberMessage message) throws IOException;

    /// Called with every heartbeat.
    void tick(long nowNanos) throws IOException;

    void connected(NodeId member) throws IOException;

    /// Called when the failure detector reports a change of the member's health.
    void healthChanged(NodeId member) throws IOException;

    /// Called when members are added or removed. `others` is the new member list without this member.
    default void membersChanged(List<NodeId> others) throws IOException {}

    /// Called when a chunk of a file of kept messages has arrived.
    default void keptChunkReceived() {}

    /// Called when another role replaces this one.
    void end(String why);
}
