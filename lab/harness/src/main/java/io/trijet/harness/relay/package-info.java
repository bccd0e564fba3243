// SPDX-License-Identifier: Apache-2.0
/// Relays between the members of a cluster on this machine, so that their connections can be
/// broken and healed without root.
///
/// Start with `Relays` (the relay of each pair of members), `Relay` (forwards bytes) and `Flow` (one direction, and its
/// faults); `Dialler` distinguishes members that share a relay. TCP does not drop data, so a partition holds bytes back
/// and delivers them late, and loss is a broken connection. The bytes are not interpreted.
@NullMarked
package io.trijet.harness.relay;

import org.jspecify.annotations.NullMarked;
