// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.timer;

/// Delivery time of a delayed message. `level` is that of its delay, or 0 if it named a time of its own.
public record Schedule(int level, long dueMillis) {}
