// SPDX-License-Identifier: Apache-2.0
/// Indexes and checkpoints, which can be rebuilt from the log: the messages of each queue, keys, timers,
/// and the broker's derived state. The broker adds entries in log order and only below the safe end;
/// nothing here reads the log.
///
/// Start with `ConsumeQueues`, `KeyIndex` and `TimerIndex`. They keep recent entries in memory and write them as runs
/// (`RunFile`, `RunFiles`): one file for all queues, with the range of the log that it covers, so that a restart knows
/// where to resume. `RunMerger` merges small runs. `Checkpoints` stores the broker's state.
@NullMarked
package io.trijet.storage.index;

import org.jspecify.annotations.NullMarked;
