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
    /// What a request concerns, and so which shard handles it.
    public enum Scope {
        /// The requested broker name: its messages, queues and figures.
        BROKER,
        /// Topics and subscription groups of the requested broker name. The first shard keeps them for all.
        CATALOG,
        /// Like `CATALOG`; the broker name's own state changes as well.
        CATALOG_AND_BROKER,
        /// State of the whole cluster: routes, clients, key values. The first shard keeps it.
        NODE,
        /// The shard named by the sending member. Clients are rejected.
        MEMBERS
    }

    /// Which replica may answer.
    public enum By {
        /// Any replica, from committed data.
        ANY_REPLICA,
        /// The leader; without one the request waits.
        LEADER,
        /// The leader; without one the request is rejected. An offset commit that had waited might overwrite a
        /// newer one, and consumers repeat their commits anyway.
        PRESENT_LEADER,
        /// The leader, once the first record of its term is safe: the response reveals the safe end of the log.
        LEADER_OF_SAFE_TERM
    }

    /// Name and code, as in RocketMQ's `RequestCode`, and whose it is to answer.
    record Routing(String name, int code, Scope scope, By by) {}

    /// Makes the request of what stands in its frame.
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

    /// The command with this code; empty if it is not supported.
    public static Optional<Command> of(int code) {
        return CommandTable.find(code);
    }

    public static List<Command> all() {
        return CommandTable.ALL;
    }

    /// True if only the leader of the shard may answer it.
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

    /// What its sender must be allowed, all of it; nothing: every user may send it. `request` was read by this command.
    /// `cluster` is what policies call the cluster.
    @SuppressWarnings("unchecked")
    public List<RequiredAccess> needs(Request request, Resource cluster) {
        return ((RequestPermissions<Request>) needs).of(request, cluster);
    }

    @Override
    public String toString() {
        return name;
    }
}
