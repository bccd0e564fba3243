// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.node;

import io.trijet.broker.foreign.ForeignBrokers;
import io.trijet.shard.leader.ShardLeaders;
import io.trijet.shard.route.ClientAddresses;
import io.trijet.shard.route.GrpcAddresses;
import io.trijet.shard.route.KnownLeaders;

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
