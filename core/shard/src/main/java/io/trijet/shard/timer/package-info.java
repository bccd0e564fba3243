// SPDX-License-Identifier: Apache-2.0
/// Delayed messages: when one is due, and how it is stored in the log until then (docs/decisions/0043).
///
/// Start with `DelayRules`. `storage.index.TimerIndex` holds the pending messages, and the `timer` package of the
/// `broker` module delivers them. Imports no other package of this module.
@NullMarked
package io.trijet.shard.timer;

import org.jspecify.annotations.NullMarked;
