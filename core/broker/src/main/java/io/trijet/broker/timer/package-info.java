// SPDX-License-Identifier: Apache-2.0
/// Delivers delayed messages: each waits in the log under a system topic, and is appended to its real queue when it is
/// due (docs/decisions/0043).
///
/// Start with `TimerDelivery`, which delivers due messages. `TimerRoller` allows old parts of the log to be deleted,
/// and `RecallHandler` cancels messages. `shard.timer` decides when a message is due.
@NullMarked
package io.trijet.broker.timer;

import org.jspecify.annotations.NullMarked;
