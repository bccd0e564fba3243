// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.timer;

/// The delivery time of a delayed message. `level` is its delay level, or 0 if it specified its own time.
public record Schedule(int level, long dueMillis) {}
