// SPDX-License-Identifier: Apache-2.0
package io.trijet.dispatch.route;

import io.trijet.cluster.config.NodeConfig;
import io.trijet.dispatch.forward.Forwarder;
import io.trijet.environment.Address;
import io.trijet.environment.Lane;
import io.trijet.environment.NodeId;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.OperatorCall;
import io.trijet.protocol.Result;
import java.lang.foreign.MemorySegment;
import java.util.Optional;
import java.util.function.Consumer;

/// Requests that a node makes on behalf of operators who use the HTTP API: the same that clients and tools send,
/// without a connection. The operator is authorized beforehand.
///
/// Thread-safe. The result is delivered on a lane within the request budget. The caller decodes it with
/// `OperatorCall.outcome` on its own thread.
public final class OperatorRequests {
    private final NodeConfig config;
    private final RequestRouter router;
    private final Forwarder forwarder;
    private final ClientAddresses addresses;
    private final Lane lane;

    /// Creates an instance that delivers responses on `lane`.
    public OperatorRequests(
            NodeConfig config, RequestRouter router, Forwarder forwarder, ClientAddresses addresses, Lane lane) {
        this.config = config;
        this.router = router;
        this.forwarder = forwarder;
        this.addresses = addresses;
        this.lane = lane;
    }

    /// Sends a request to a shard, which forwards it to its leader if necessary. `remote` is the sender's address.
    public void send(
            String shard,
            int code,
            Fields fields,
            MemorySegment body,
            Address remote,
            Consumer<Optional<Frame>> whenKnown) {
        router.send(number(shard), RequestRouter.requestFrame(code, fields, body), remote, lane, whenKnown);
    }

    /// Submits a call to a shard, which forwards it to its leader if necessary. `remote` is the sender's address.
    public void submit(String shard, OperatorCall<?> call, Address remote, Consumer<Result> reply) {
        router.send(number(shard), router.request(call, remote, onLane(reply)));
    }

    /// Submits a call to one member's replica of the shard. The member may be this node.
    public void submitTo(NodeId member, String shard, OperatorCall<?> call, Consumer<Result> reply) {
        int number = number(shard);
        var request = router.request(call, config.own().broker(), onLane(reply));
        if (!member.equals(config.self())) forwarder.sendToMember(request, number, member);
        else if (config.nodes().hasReplica(number, member)) router.send(number, request);
        else request.answer(new Result.Unknown("node " + member + " has no replica of " + shard));
    }

    private Consumer<Result> onLane(Consumer<Result> reply) {
        return result -> lane.post(() -> reply.accept(result));
    }

    /// Returns the address that identifies a member's replica of the shard in responses.
    public Address addressOf(NodeId member, String shard) {
        return addresses.of(member, number(shard));
    }

    private int number(String shard) {
        int number = config.shardNumber(shard);
        if (number < 0)
            throw new IllegalArgumentException(
                    "broker name " + shard + " does not exist on this node, which has " + config.shards());
        return number;
    }
}
