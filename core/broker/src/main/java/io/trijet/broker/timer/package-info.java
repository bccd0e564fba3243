// SPDX-License-Identifier: Apache-2.0
/// Delivers delayed messages: each waits in the log under a topic of the broker's own,
/// and is appended to its real queue when its time has come (docs/decisions/0043).
///
/// Start with `TimerDelivery`, which delivers what is due. `TimerRoller` lets the log become shorter,
/// `RecallHandler` takes messages back. When a message is due is decided in `shard.timer`.
@NullMarked
package io.trijet.broker.timer;

import org.jspecify.annotations.NullMarked;
