// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.request;

import io.trijet.environment.Connection;
import java.lang.foreign.MemorySegment;

/// The connection of a sender inside this process, which exchanges values with the broker and never frames.
public interface ValueConnection extends Connection {
    @Override
    default void push(MemorySegment bytes) {
        throw new AssertionError("a frame for " + remote() + ", which accepts only values");
    }
}
