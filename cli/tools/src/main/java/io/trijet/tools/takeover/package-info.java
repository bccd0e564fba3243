// SPDX-License-Identifier: Apache-2.0
/// Takes over the clients of a running cluster of Apache RocketMQ: `trijet takeover`.
///
/// `InventoryReader` asks the old cluster what it has, `TakeoverRules` judges it, `MetadataCopy` makes it here too.
/// `BrokerGate` closes its brokers to producers, `OrderedMove` moves a topic without a change of its order.
@NullMarked
package io.trijet.tools.takeover;

import org.jspecify.annotations.NullMarked;
