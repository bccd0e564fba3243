// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.grpc;

import io.netty.util.concurrent.EventExecutor;
import io.trijet.environment.Address;
import io.trijet.environment.NodeId;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.KvTable;
import io.trijet.protocol.json.Json;
import io.trijet.shard.route.OperatorRequests;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// Addresses at which gRPC clients reach the nodes of the cluster: every node writes its own among the cluster's key
/// values, and reads those of the others. Any thread.
public final class GrpcAddresses {
    private static final String NAMESPACE = "trijet.grpc-address";
    private static final long PAUSE_SECONDS = 2;

    private final OperatorRequests requests;
    private final String shard;
    private final String self;
    private final Address own;
    private volatile Map<String, Address> others = Map.of();

    private GrpcAddresses(OperatorRequests requests, String shard, String self, Address own) {
        this.requests = requests;
        this.shard = shard;
        this.self = self;
        this.own = own;
    }

    /// `own` is what clients are told of this node, `shard` the cluster's first.
    public static GrpcAddresses begin(
            OperatorRequests requests, String shard, String self, Address own, EventExecutor timer) {
        var addresses = new GrpcAddresses(requests, shard, self, own);
        var _ = timer.scheduleWithFixedDelay(addresses::look, 0, PAUSE_SECONDS, TimeUnit.SECONDS);
        return addresses;
    }

    /// This node's address, then those of the other `members`. A node that has left keeps its entry, which is ignored.
    public List<Address> of(List<NodeId> members) {
        var known = others;
        var addresses = new ArrayList<>(List.of(own));
        for (var member : members) {
            var address = known.get(member.name());
            if (address != null) addresses.add(address);
        }
        return addresses;
    }

    private void look() {
        ask(RequestCode.GET_KVLIST_BY_NAMESPACE, Fields.of("namespace", NAMESPACE), answer -> {
            boolean isKnown = answer.isPresent()
                    && (answer.get().code() == ResponseCode.SUCCESS
                            || answer.get().code() == ResponseCode.QUERY_NOT_FOUND);
            if (isKnown) take(answer.get());
        });
    }

    private void take(Frame answer) {
        Map<String, String> known = answer.code() == ResponseCode.SUCCESS
                ? KvTable.fromJson(Json.read(answer.body())).table()
                : Map.of();
        var found = new HashMap<String, Address>();
        known.forEach((node, text) -> {
            if (!node.equals(self))
                parse(text).ifPresentOrElse(address -> found.put(node, address), () -> delete(node));
        });
        others = Map.copyOf(found);
        if (own.toString().equals(known.get(self))) return;
        ask(
                RequestCode.PUT_KV_CONFIG,
                Fields.of("namespace", NAMESPACE, "key", self, "value", own.toString()),
                _ -> {});
    }

    /// Earlier versions let clients store any text here.
    private static Optional<Address> parse(String text) {
        try {
            return Optional.of(Address.parse(text));
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    /// A node of an earlier version ends when it reads an entry that is no address. A live node writes its own again.
    private void delete(String node) {
        ask(RequestCode.DELETE_KV_CONFIG, Fields.of("namespace", NAMESPACE, "key", node), _ -> {});
    }

    private void ask(int code, Fields fields, Consumer<Optional<Frame>> whenKnown) {
        requests.ask(shard, code, fields, Response.NO_BODY, own, whenKnown);
    }
}
