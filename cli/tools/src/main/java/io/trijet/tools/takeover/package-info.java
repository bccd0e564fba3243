// SPDX-License-Identifier: Apache-2.0
/// Migrates the clients of a running Apache RocketMQ cluster: `trijet takeover`.
///
/// `InventoryReader` reads what the old cluster has, `TakeoverRules` assesses it, and `MetadataCopy` creates it in this
/// cluster. `BrokerGate` closes the old brokers to producers, and `OrderedMove` moves a topic while preserving its
/// order.
@NullMarked
package io.trijet.tools.takeover;

import org.jspecify.annotations.NullMarked;
