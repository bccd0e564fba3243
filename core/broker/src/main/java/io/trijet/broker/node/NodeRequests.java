// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.node;

import io.trijet.shard.forward.Forwarder;
import io.trijet.shard.quota.Quotas;
import io.trijet.shard.request.PendingRoom;
import io.trijet.shard.route.ClientMoves;
import io.trijet.shard.route.RequestRouter;

/// Way of a request from this node to its handler: `router` knows the shard, `quotas` slow down who asks too much,
/// `moves` sends clients to other nodes, `forwarder` knows the way to the shard's leader.
/// `parked` is the room for requests that wait for a leader or for a topic.
public record NodeRequests(
        RequestRouter router, Quotas quotas, ClientMoves moves, Forwarder forwarder, PendingRoom parked) {}
