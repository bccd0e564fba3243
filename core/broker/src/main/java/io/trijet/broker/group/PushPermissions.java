// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.group;

import static io.trijet.protocol.RequestPermissions.toBoth;
import static io.trijet.protocol.RequestPermissions.toGroup;
import static io.trijet.protocol.RequestPermissions.toTopic;
import static io.trijet.protocol.access.Action.PUB;
import static io.trijet.protocol.access.Action.SUB;

import io.trijet.protocol.access.RequiredAccess;
import io.trijet.protocol.message.StoredMessage;
import io.trijet.protocol.name.Names;
import io.trijet.shard.access.AccessControl;
import io.trijet.shard.client.Client;
import io.trijet.shard.message.MessageFinder;
import io.trijet.shard.request.ArrivedRequest;
import io.trijet.shard.transaction.HalfMessages;
import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.Optional;

/// Decides whether a node may send a client something that the client has not requested, in either protocol. The
/// signer of its latest heartbeat needs, now, the permissions that a request for the same data would need. Thread-safe.
///
/// A registration proves little: anybody may name any producer group or client id, and it outlives a revocation.
public final class PushPermissions {
    private final AccessControl access;

    public PushPermissions(AccessControl access) {
        this.access = access;
    }

    /// For a transaction check: what ending the transaction needs.
    static List<RequiredAccess> toDecide(StoredMessage half) {
        return List.of(toTopic(HalfMessages.realTopic(half), PUB));
    }

    /// For a notification or a query that concerns a consumer group: what joining it needs.
    static List<RequiredAccess> toJoin(String group) {
        return List.of(toGroup(group, SUB));
    }

    /// For a message that a tool resends: what consuming it needs. A group's own dead letter needs no more than its
    /// retries did.
    static List<RequiredAccess> toConsume(String group, MemorySegment message) {
        var topic = MessageFinder.realTopic(message);
        return topic.equals(Names.deadLetterTopic(group)) ? toJoin(group) : toBoth(group, topic, SUB);
    }

    /// For a reply: only a valid user, as for sending one.
    static List<RequiredAccess> toGetReply() {
        return List.of();
    }

    /// The client with the signer of this heartbeat.
    Client identified(Client client, ArrivedRequest heartbeat) {
        return client.signedBy(access.signer(heartbeat));
    }

    /// True for a client of a node that does not report its user, while this node is enforcing.
    boolean isUnverified(Client client) {
        return client.signer().isEmpty() && access.isEnforcing();
    }

    boolean permits(Client client, List<RequiredAccess> needed) {
        return rejection(client, needed).isEmpty();
    }

    /// Why the client may not get the push.
    Optional<String> rejection(Client client, List<RequiredAccess> needed) {
        if (isUnverified(client)) return Optional.of("its user is unknown");
        return client.signer().flatMap(signer -> access.rejection(signer, needed, client.address()));
    }
}
