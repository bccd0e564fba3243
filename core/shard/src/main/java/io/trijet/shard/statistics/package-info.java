// SPDX-License-Identifier: Apache-2.0
/// Traffic statistics over the last minute, hour and day, by topic and by consumer group (RocketMQ:
/// `BrokerStatsManager`). Start with `TrafficStatistics`. Only counts: imports no other package of this module.
@NullMarked
package io.trijet.shard.statistics;

import org.jspecify.annotations.NullMarked;
