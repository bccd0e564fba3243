// SPDX-License-Identifier: Apache-2.0
/// The follower role: receives the leader's log, and truncates records that diverge from it. Start with `FollowerRole`
/// and `AppendReceiver`. The same in every mode, so it imports neither `mode` nor the module `consensus`.
@NullMarked
package io.trijet.replication.follower;

import org.jspecify.annotations.NullMarked;
