// SPDX-License-Identifier: Apache-2.0
/// Runs other products on the same machine for comparison. Start with `PeerJars`, which downloads one, and
/// `PeerCluster`, the interface that a benchmark needs: `RocketMqCluster`, configured by `RocketMqPlan`, or
/// `KafkaCluster`, configured by `KafkaPlan`.
///
/// These products are not part of Trijet, and are on the class path of their own processes only. `KafkaClient` loads
/// Kafka's producer into this process.
@NullMarked
package io.trijet.harness.peer;

import org.jspecify.annotations.NullMarked;
