// SPDX-License-Identifier: Apache-2.0
/// The messages between the members of a shard, as values and as bytes, and the channel that carries them.
/// Start with `MemberMessage`, `MemberCodec` and `MemberChannel`. Decides nothing: imports no role, log or mode.
@NullMarked
package io.trijet.replication.wire;

import org.jspecify.annotations.NullMarked;
