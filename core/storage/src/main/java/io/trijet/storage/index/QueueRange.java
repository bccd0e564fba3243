// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.index;

/// The offset range of a queue: from `minOffset` to before `maxOffset`, which is the offset of its next
/// message.
public record QueueRange(long minOffset, long maxOffset) {}
