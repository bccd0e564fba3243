// SPDX-License-Identifier: Apache-2.0
/// Small files that a member keeps besides its log: its hard state (term and vote), the safe end, the runs of its
/// process, and the state of the other members' data directories. Start with `HardStateStore` and `TwoSlotFile`.
/// Imports neither the log nor the roles.
@NullMarked
package io.trijet.replication.state;

import org.jspecify.annotations.NullMarked;
