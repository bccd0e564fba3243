// SPDX-License-Identifier: Apache-2.0
package io.trijet.dispatch.route;

import io.trijet.cluster.config.NodeConfig;
import io.trijet.dispatch.forward.Forwarder;
import io.trijet.environment.Address;
import io.trijet.environment.Lane;
import io.trijet.environment.NodeId;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.Response;
import java.lang.foreign.MemorySegment;
import java.util.Optional;
import java.util.function.Consumer;

/// Requests that a node makes on behalf of operators who use the HTTP API: the same that clients and tools send,
/// without a connection. The operator is authorized beforehand.
///
/// Thread-safe. The response is delivered on a lane within the request budget; it is empty if none arrived, and the
/// request's outcome is then unknown.
public final class OperatorRequests {
    private final NodeConfig config;
    private final RequestRouter router;
    private final Forwarder forwarder;
    private final ClientAddresses addresses;
    private final Lane lane;

    /// Responses are delivered on `lane`.
    public OperatorRequests(
            NodeConfig config, RequestRouter router, Forwarder forwarder, ClientAddresses addresses, Lane lane) {
        this.config = config;
        this.router = router;
        this.forwarder = forwarder;
        this.addresses = addresses;
        this.lane = lane;
    }

    /// Asks a shard of the cluster: its leader where only that may answer. `remote` is who asks.
    public void ask(
            String shard,
            int code,
            Fields fields,
            MemorySegment body,
            Address remote,
            Consumer<Optional<Frame>> whenKnown) {
        router.ask(number(shard), RequestRouter.requestFrame(code, fields, body), remote, lane, whenKnown);
    }

    /// Asks a member, this one too, about its own replica of the shard. One that keeps none does not answer.
    public void askMember(NodeId member, String shard, int code, Fields fields, Consumer<Optional<Frame>> whenKnown) {
        var wanted = RequestRouter.requestFrame(code, fields, Response.NO_BODY);
        var own = config.own().broker();
        int number = number(shard);
        boolean isOwn = member.equals(config.self());
        // Else its leader would answer instead.
        if (isOwn && !config.nodes().keeps(number, member)) {
            lane.post(() -> whenKnown.accept(Optional.empty()));
            return;
        }
        router.request(wanted, own, lane, whenKnown).ifPresent(request -> {
            if (isOwn) router.ask(number, request);
            else forwarder.ask(request, number, member);
        });
    }

    /// The address by which answers name a member's replica of the shard.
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
