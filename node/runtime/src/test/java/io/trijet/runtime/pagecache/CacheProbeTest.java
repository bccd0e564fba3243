// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime.pagecache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.trijet.environment.CachedReads;
import io.trijet.runtime.OnDisk;
import io.trijet.runtime.pagecache.PageCache.Residency;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class CacheProbeTest {
    private final MemorySegment target = MemorySegment.ofArray(new byte[1]);

    @TempDir(factory = OnDisk.class)
    Path directory;

    /// Opens a file whose page is dirty, so that the kernel cannot evict it.
    private SharedChannel open() throws IOException {
        OnDisk.assumePageCache(directory);
        var path = Files.write(directory.resolve("f"), new byte[] {7});
        return new SharedChannel(path, FileChannel.open(path), Files.getFileStore(path));
    }

    @Test
    void a_file_with_many_cache_hits_is_read_directly_until_a_read_misses() throws Exception {
        assumeFalse(Files.getFileStore(directory).type().equals("overlay"), "needs RWF_NOWAIT");
        try (var file = open()) {
            var probe = file.probe();
            for (int hit = 0; hit < CacheProbe.HOT_AFTER_HITS; hit++) {
                assertThat(probe.readIfHot(0, target)).isFalse();
                assertThat(probe.residency(0, 1)).isEqualTo(Residency.CACHED);
            }
            assertThat(probe.readIfHot(0, target)).isTrue();
            assertThat(target.toArray(ValueLayout.JAVA_BYTE)).containsExactly(7);
            assertThat(probe.readIfHot(1, target)).isFalse();
            assertThat(probe.readIfHot(0, target)).isFalse();
        }
    }

    @Test
    void the_mapping_grows_with_the_positions() throws Exception {
        try (var file = open()) {
            assertThat(file.probe().residency(0, 1)).isEqualTo(Residency.CACHED);
            assertThat(file.probe().residency(1L << 33, (1L << 33) + 1)).isEqualTo(Residency.COLD);
            assertThat(file.probe().residency(0, 1)).isEqualTo(Residency.CACHED);
        }
    }

    @Test
    void residency_is_unknown_without_a_file_descriptor() {
        assertThat(new CacheProbe(Descriptors.UNKNOWN).residency(0, 1)).isEqualTo(Residency.UNKNOWN);
    }

    @Test
    void file_systems_that_cannot_be_probed_leave_the_read_to_the_caller() throws Exception {
        try (var file = open()) {
            file.channel().force(false);
            PageCache.evict(file.path(), 0, PageCache.PAGE_BYTES);
            assertThat(file.probe().residency(0, 1)).isEqualTo(Residency.COLD);
            for (var type : List.of("tmpfs", "zfs"))
                assertThat(CachedReads.attempt(() -> new ColdReads(type).tryRead(file, 0, target)))
                        .isFalse();
        }
    }
}
