// SPDX-License-Identifier: Apache-2.0
/// The replicated log of one member: written and fsynced once per pass, its safe end (the high watermark), and the
/// broker state that belongs to it, from a checkpoint or a snapshot. Start with `ReplicatedLog` and `GroupCommit`.
/// Imports no role and no message between members.
@NullMarked
package io.trijet.replication.log;

import org.jspecify.annotations.NullMarked;
