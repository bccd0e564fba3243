// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.disk;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/// The disk on which a benchmark keeps its brokers' data.
public sealed interface BenchDisk extends AutoCloseable permits SlowDisk, BenchDisk.Plain {
    Path directory();

    /// Sets the time that is added to each uncached read. With zero, the disk runs at full speed.
    void setLatency(Duration latency) throws IOException;

    /// Evicts as much as possible of a directory from memory. No file on the disk may be open.
    void evictClosed(Path data) throws IOException, InterruptedException;

    @Override
    void close() throws IOException;

    /// A directory on one of the machine's disks. Its metadata stays cached.
    record Plain(Path directory) implements BenchDisk {
        @Override
        public void setLatency(Duration latency) {
            assert latency.isZero() : "a plain disk cannot add " + latency;
        }

        @Override
        public void evictClosed(Path data) throws IOException, InterruptedException {
            CacheEviction.evict(data, _ -> true, List.of());
        }

        @Override
        public void close() {}
    }
}
