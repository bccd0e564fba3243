// SPDX-License-Identifier: Apache-2.0
package io.trijet.consensus;

/// A leadership transfer in progress: the leader accepts no appends until `untilNanos`. `isTakeOverSent`: the target
/// had the whole log and was asked to take over.
record LeadershipTransfer(int to, long untilNanos, boolean isTakeOverSent) {}
