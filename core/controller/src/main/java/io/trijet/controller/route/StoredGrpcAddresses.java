// SPDX-License-Identifier: Apache-2.0
package io.trijet.controller.route;

import io.trijet.dispatch.route.GrpcAddresses;
import io.trijet.dispatch.route.RequestRouter;
import io.trijet.environment.Address;
import io.trijet.environment.NodeId;
import io.trijet.protocol.Fields;
import io.trijet.protocol.RequestCode;
import io.trijet.replication.FeatureLevel;
import io.trijet.shard.ShardContext;
import io.trijet.shard.append.AppendListener;
import io.trijet.shard.feature.Feature;
import io.trijet.shard.state.StateChange;
import io.trijet.shard.state.StateMachine;

/// Exchanges gRPC addresses with members of earlier versions, which store them in the cluster's key-value table. Once
/// the upgrade is finished, `AddressExchange` carries them and the entries are deleted.
///
/// Owned by the first shard's lane.
public record StoredGrpcAddresses(
        ShardContext context, StateMachine machine, RequestRouter router, FeatureLevel level, GrpcAddresses addresses)
        implements Feature {
    private static final String NAMESPACE = "trijet.grpc-address";

    @Override
    public void everySecond() {
        var stored = machine.state().keyValues(NAMESPACE);
        if (level.current() >= FeatureLevel.SESSIONS) {
            stored.keySet().forEach(this::delete);
            return;
        }
        var self = context.config().self().name();
        stored.forEach((node, text) -> {
            if (!node.equals(self)) read(node, text);
        });
        addresses
                .own()
                .map(Address::toString)
                .filter(own -> !own.equals(stored.get(self)))
                .ifPresent(own -> put(self, own));
    }

    /// Records a node's stored address, or deletes the entry if it is malformed; a live node then writes it again.
    /// Earlier versions let clients store any text here, and crash when they read an invalid address.
    private void read(String node, String text) {
        try {
            addresses.report(new NodeId(node), Address.parse(text));
        } catch (IllegalArgumentException _) {
            delete(node);
        }
    }

    /// Proposes deleting a node's entry. Has no effect unless this node is the leader.
    private void delete(String node) {
        machine.propose(new StateChange.KeyValueDeleted(NAMESPACE, node), AppendListener.NOBODY);
    }

    private void put(String node, String address) {
        var fields = Fields.of("namespace", NAMESPACE, "key", node, "value", address);
        router.sendToOwnShard(context, RequestCode.PUT_KV_CONFIG, fields, _ -> {});
    }
}
