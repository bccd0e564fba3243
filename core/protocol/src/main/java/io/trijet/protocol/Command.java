// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol;

import io.trijet.protocol.access.RequiredAccess;
import io.trijet.protocol.access.Resource;
import io.trijet.protocol.json.MalformedJsonException;
import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.Optional;

/// One supported request type: its code, the shard that it addresses, the replica that may serve it, its decoder, and
/// who may send it. Other codes are rejected.
///
/// Each command is a row in the `COMMANDS` table of its area, next to its request record: in `Request`,
/// `ConsumerRequest` and so on.
public record Command(String name, int code, Scope scope, By by, Reader<?> reader, RequestPermissions<?> needs) {
    /// The state that a request addresses, which determines the shard that handles it.
    public enum Scope {
        /// The addressed shard's own state: its messages, queues and statistics.
        BROKER,
        /// The topics and subscription groups of the addressed shard. The first shard stores them for all
        /// shards.
        CATALOG,
        /// Like `CATALOG`, but the request also changes the addressed shard's own state.
        CATALOG_AND_BROKER,
        /// Cluster-wide state, held by the first shard: routes, clients and key-value entries.
        NODE,
        /// An internal request between cluster members, whose sender chooses the shard. It is rejected if a
        /// client sends it.
        MEMBERS
    }

    /// The replicas that may serve a request.
    public enum By {
        /// Any replica, from committed data.
        ANY_REPLICA,
        /// The leader; without one the request waits.
        LEADER,
        /// Only the leader; if there is none, the request is rejected instead of waiting. Used for offset
        /// commits, because a delayed commit could overwrite a newer one, and consumers repeat their commits
        /// anyway.
        PRESENT_LEADER,
        /// The leader, once the first record of its term is committed, because the response reveals the log's
        /// high watermark.
        LEADER_OF_SAFE_TERM
    }

    /// A command's name and code, as in RocketMQ's `RequestCode`, and the shard and replica that serve it.
    record Routing(String name, int code, Scope scope, By by) {}

    /// Decodes a request from the header fields and body of its frame.
    @FunctionalInterface
    public interface Reader<R extends Request> {
        R read(Fields fields, MemorySegment body) throws InvalidRequestException, MalformedJsonException;
    }

    static <R extends Request> Command command(Routing to, Reader<R> reader, RequestPermissions<R> needs) {
        return new Command(to.name, to.code, to.scope, to.by, reader, needs);
    }

    static Routing to(String name, int code, Scope scope, By by) {
        return new Routing(name, code, scope, by);
    }

    /// Returns the command with this code, or empty if it is not supported.
    public static Optional<Command> of(int code) {
        return CommandTable.find(code);
    }

    public static List<Command> all() {
        return CommandTable.ALL;
    }

    /// Returns whether only the shard's leader may serve this command.
    public boolean needsLeader() {
        return by != By.ANY_REPLICA;
    }

    /// Reads the request from a frame with this code.
    public Request read(Frame frame) throws InvalidRequestException {
        try {
            return reader.read(frame.fields(), frame.body());
        } catch (MalformedJsonException e) {
            throw new InvalidRequestException(
                    ResponseCode.INVALID_PARAMETER,
                    "the body of request " + code + " is invalid: " + e.getMessage(),
                    e);
        }
    }

    /// Returns all permissions that the sender needs; an empty list means that any user may send the request. The
    /// request must have been decoded by this command. `cluster` is the ACL resource that represents this cluster.
    @SuppressWarnings("unchecked")
    public List<RequiredAccess> needs(Request request, Resource cluster) {
        return ((RequestPermissions<Request>) needs).of(request, cluster);
    }

    @Override
    public String toString() {
        return name;
    }
}
