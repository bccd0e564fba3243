// SPDX-License-Identifier: Apache-2.0
/// Relays between the members of a cluster on this machine, so that their connections can be
/// broken and healed without root.
///
/// Start with `Relays` (which relay stands between whom), `Relay` (passes bytes on) and `Flow` (one direction,
/// and what is done to it); `Dialler` tells members apart that share one. TCP loses
/// nothing by itself: what is cut is held back and comes late, and a loss is a broken connection. The bytes are not
/// interpreted.
@NullMarked
package io.trijet.harness.relay;

import org.jspecify.annotations.NullMarked;
