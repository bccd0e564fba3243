// SPDX-License-Identifier: Apache-2.0
/// The time that a node uses: its wall clock, checked against the other members' clocks and against its stored state.
/// Start with `NodeClock` and `ClockRule`, which decides. Imports neither the log nor the roles.
@NullMarked
package io.trijet.replication.clock;

import org.jspecify.annotations.NullMarked;
