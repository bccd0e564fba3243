// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime.archive;

import io.trijet.environment.ObjectStorage.Content;
import java.lang.foreign.MemorySegment;

/// Content of any size.
record Zeros(long bytes) implements Content {
    @Override
    public void read(long position, MemorySegment target) {
        target.fill((byte) 0);
    }

    @Override
    public void close() {}
}
