// SPDX-License-Identifier: Apache-2.0
/// Delayed messages: when one is due, and how it stands in the log meanwhile (docs/decisions/0043).
///
/// Start with `DelayRules`. `storage.index.TimerIndex` has the messages that wait,
/// and the package `timer` of the module `broker` delivers them. Imports no other package of this module.
@NullMarked
package io.trijet.shard.timer;

import org.jspecify.annotations.NullMarked;
