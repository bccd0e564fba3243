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
    /// One word for people: `leader`, `follower` or `opening`.
    String name();

    Leadership leadership();

    /// Another member said how it stands.
    void hello(NodeId from, Hello hello) throws IOException;

    /// A message of this member's term.
    void received(NodeId from, MemberMessage message) throws IOException;

    /// With every heartbeat.
    void tick(long nowNanos) throws IOException;

    void connected(NodeId member) throws IOException;

    /// The failure detector judges a member otherwise than before.
    void healthChanged(NodeId member) throws IOException;

    /// Members came or left: these are the others now.
    default void othersAre(List<NodeId> others) throws IOException {}

    /// Another role takes over.
    void end(String why);
}
