// SPDX-License-Identifier: Apache-2.0
/// Other products beside ours, on the same machine. Start with `PeerJars`, which fetches one, and `PeerCluster`,
/// what a benchmark needs of it: `RocketMqCluster`, configured by `RocketMqPlan`, or `KafkaCluster`, by `KafkaPlan`.
///
/// Nothing of them is part of Trijet, or on the class path of anything but their own processes.
/// `KafkaClient` loads Kafka's producer beside ours.
@NullMarked
package io.trijet.harness.peer;

import org.jspecify.annotations.NullMarked;
