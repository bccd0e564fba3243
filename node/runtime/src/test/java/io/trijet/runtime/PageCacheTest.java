// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

final class PageCacheTest {
    /// Whole huge pages: part of one stays.
    private static final int STEP = 4 << 20;

    @Test
    void released_pages_leave_the_page_cache_and_still_read_the_same() throws Throwable {
        // Not in the usual place: a file system in memory keeps what it has.
        var target = Path.of("target").toAbsolutePath();
        assumeFalse(Files.getFileStore(target).type().equals("tmpfs"), "skipped, needs a checkout on a disk");
        var directory = Files.createTempDirectory(target, "page-cache");
        var disk = FileDisk.at(directory);
        try (var file = disk.create("0000", 3 * STEP);
                var arena = Arena.ofConfined()) {
            var content = MemorySegment.ofArray(new byte[3 * STEP]).fill((byte) 7);
            file.write(0, content);
            file.fsync();
            var window = file.map(3 * STEP, arena);
            assertThat(window.mismatch(content)).isEqualTo(-1);

            file.releaseCache(STEP, window.asSlice(STEP, STEP));

            assertThat(residentPages(window.asSlice(0, STEP))).isPositive();
            assertThat(residentPages(window.asSlice(STEP, STEP))).isZero();
            assertThat(window.mismatch(content)).isEqualTo(-1);
        } finally {
            disk.delete("0000");
            Files.delete(directory);
        }
    }

    /// As mincore(2) tells.
    private static long residentPages(MemorySegment window) throws Throwable {
        var linker = Linker.nativeLinker();
        var mincore = linker.downcallHandle(
                linker.defaultLookup().findOrThrow("mincore"),
                FunctionDescriptor.of(
                        ValueLayout.JAVA_INT, ValueLayout.ADDRESS, ValueLayout.JAVA_LONG, ValueLayout.ADDRESS));
        try (var arena = Arena.ofConfined()) {
            var pages = arena.allocate(window.byteSize() / 4096);
            assertThat((int) mincore.invokeExact(window, window.byteSize(), pages))
                    .isZero();
            return pages.elements(ValueLayout.JAVA_BYTE)
                    .filter(page -> (page.get(ValueLayout.JAVA_BYTE, 0) & 1) != 0)
                    .count();
        }
    }
}
