// SPDX-License-Identifier: Apache-2.0
package io.trijet.environment;

import java.lang.foreign.MemorySegment;

/// Best-effort messaging between the members of one cluster: any message may be lost, delayed, duplicated or reordered.
///
/// The real network authenticates both ends and checks every message's bytes before it delivers the message. A
/// received message was therefore sent by that member and is complete, but may be old. No message reaches two
/// processes of a member.
public interface Network {
    /// The channel for nodes that are not members yet and request to join: the only channel on which their messages
    /// are accepted. Like members, they have proved that they know the cluster's secret, and they may become
    /// unreachable.
    String JOINING = "cluster joining";

    /// Sends one message: `head` followed by `body`. Never blocks and never throws: a message that cannot be
    /// sent counts as lost. Both are read before the call returns. Any thread.
    void send(NodeId to, String channel, MemorySegment head, MemorySegment body);

    /// Registers the one receiver of a channel (a shard's name, or a name that the node itself uses).
    void onReceive(String channel, Lane lane, Receiver receiver);

    /// Bytes given to `send` for this member and not sent yet. Replicators stop sending at a limit.
    long queuedBytes(NodeId to);

    /// This node is a member from now on, and is found at this address. Any thread.
    void admit(NodeId member, Address address);

    /// It is a member no more: its connection is closed. Any thread.
    void dismiss(NodeId member);

    /// Receives the messages of one channel, on the channel's lane.
    interface Receiver {
        /// The bytes are valid during the call only.
        void received(NodeId from, MemorySegment message);

        /// A connection to this member was made: messages may get through from now on.
        default void connected(NodeId member) {}

        /// The connection to this member broke: its process died, or a cut was noticed.
        default void lost(NodeId member) {}
    }
}
