// SPDX-License-Identifier: Apache-2.0
/// The topics of one shard (`BrokerTopics`), of the whole cluster (`ClusterTopics`), and those that every broker has
/// (`SystemTopics`). `FifoQueues` owns the queue sets of FIFO topics, and `KeyPlacement` maps keys to them. Only reads
/// the replicated state; the `controller` module changes topics.
@NullMarked
package io.trijet.shard.topic;

import org.jspecify.annotations.NullMarked;
