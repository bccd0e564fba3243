// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.node;

import io.trijet.broker.group.ClientOutbox;
import io.trijet.broker.group.ProducerRoster;
import io.trijet.dispatch.client.SharedMemberships;

/// The connected clients as seen by all shards of a node: the members of consumer groups, the producers that receive
/// transaction checks, and the outbox for pushes to both. Maintained by the first shard's lane.
public record NodeClients(SharedMemberships memberships, ProducerRoster producers, ClientOutbox outbox) {}
