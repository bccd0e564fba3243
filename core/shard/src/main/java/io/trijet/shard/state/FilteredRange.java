// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.state;

/// The messages `[offset, end)` of a queue, none of which matches the group's filter. It applies only while `offset` is
/// the group's committed offset. Immutable.
public record FilteredRange(long offset, long end) {}
