// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.node;

import io.trijet.broker.transaction.ProducerQuestions;
import io.trijet.shard.client.SharedMemberships;

/// Connected clients as all shards of a node know them: the members of consumer groups,
/// and the producers to ask about a transaction. The first shard's lane keeps them.
public record NodeClients(SharedMemberships memberships, ProducerQuestions producers) {}
