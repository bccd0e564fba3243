// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.node;

import io.trijet.broker.transaction.ProducerCheckRelay;
import io.trijet.shard.client.SharedMemberships;

/// The connected clients as seen by all shards of a node: the members of consumer groups, and the producers to ask
/// about a transaction. Maintained by the first shard's lane.
public record NodeClients(SharedMemberships memberships, ProducerCheckRelay producers) {}
