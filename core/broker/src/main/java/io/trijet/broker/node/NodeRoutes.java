// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.node;

import io.trijet.cluster.leader.ShardLeaders;
import io.trijet.controller.foreign.ForeignBrokers;
import io.trijet.dispatch.route.ClientAddresses;
import io.trijet.dispatch.route.GrpcAddresses;
import io.trijet.dispatch.route.KnownLeaders;

/// Leaders of all shards, and the addresses at which clients reach them.
///
/// `leads` is what the shards of this node know about their leaders; each shard writes its own entry. `leaders`
/// combines that with what other members report about their shards. `foreign` are brokers of other clusters.
public record NodeRoutes(
        ShardLeaders leads,
        KnownLeaders leaders,
        ClientAddresses addresses,
        GrpcAddresses grpc,
        ForeignBrokers foreign) {}
