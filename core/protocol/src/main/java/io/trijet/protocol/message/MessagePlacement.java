// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.message;

/// Position, offset and store time of a message, assigned by the leader when it appends. Equal on all
/// replicas.
public record MessagePlacement(long queueOffset, long physicalOffset, long storeTimestamp, WireHost storeHost) {}
