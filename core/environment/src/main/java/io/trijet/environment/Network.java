// SPDX-License-Identifier: Apache-2.0
package io.trijet.environment;

import java.lang.foreign.MemorySegment;

/// Best-effort messaging between the members of one cluster: any message may be lost, delayed, duplicated or reordered.
///
/// The real network authenticates both ends and checks every message's bytes before it delivers the message. A
/// received message was therefore sent by that member and is complete, but may be old. No message reaches two
/// processes of a member.
public interface Network {
    /// The channel on which nodes ask to join the cluster. It is the only channel that accepts messages from
    /// non-members. They must authenticate with the cluster's secret, and their connections can break like those of
    /// members.
    String JOINING = "cluster joining";

    /// The channel that the real network reserves for its keep-alives. Its messages reach no receiver.
    String KEEP_ALIVE = "alive";

    /// Sends one message: `head` followed by `body`. Never blocks or throws: a message that cannot be sent counts
    /// as lost. Both buffers may be reused once the call returns. Thread-safe.
    void send(NodeId to, String channel, MemorySegment head, MemorySegment body);

    /// Registers the one receiver of a channel (a shard's name, or a name that the node itself uses).
    void onReceive(String channel, Lane lane, Receiver receiver);

    /// Returns the bytes queued for this member and not yet sent. Replicators pause when this reaches a limit.
    long queuedBytes(NodeId to);

    /// Adds a member that is reachable at `address`. Thread-safe.
    void admit(NodeId member, Address address);

    /// Removes a member and closes its connection. Thread-safe.
    void dismiss(NodeId member);

    /// Receives the messages of one channel, on the channel's lane.
    interface Receiver {
        /// Called for each incoming message. The bytes are valid only during the call.
        void received(NodeId from, MemorySegment message);

        /// Called when a connection to the member is established, so that messages can be delivered.
        default void connected(NodeId member) {}

        /// Called when the connection to the member breaks, because its process died or a partition was
        /// detected.
        default void lost(NodeId member) {}
    }
}
