// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.trijet.environment.CachedReads;
import io.trijet.environment.ColdReadException;
import io.trijet.environment.Disk;
import io.trijet.environment.Disk.DiskFile;
import io.trijet.environment.Lane;
import io.trijet.environment.ReadPriority;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.Random;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

/// What the simulated and the real disk both promise about data that is not in the page cache.
abstract class ColdDiskContract {
    static final int FILE_BYTES = 2 << 20;
    static final int MIDDLE = FILE_BYTES / 2;

    final MemorySegment content = randomBytes();

    abstract Disk disk();

    abstract Lane lane();

    abstract void runUntil(BooleanSupplier condition);

    private static MemorySegment randomBytes() {
        var bytes = new byte[FILE_BYTES];
        new Random(1).nextBytes(bytes);
        return MemorySegment.ofArray(bytes);
    }

    /// Creates a file whose pages are dirty, so that the kernel cannot evict them.
    DiskFile cachedFile(String name) throws IOException {
        var file = disk().create(name, FILE_BYTES);
        file.write(0, content);
        return file;
    }

    DiskFile coldFile(String name) throws IOException {
        var file = cachedFile(name);
        file.fsync();
        evict(file);
        return file;
    }

    void evict(DiskFile file) throws IOException {
        try (var arena = Arena.ofConfined()) {
            file.releaseCache(0, file.map(FILE_BYTES, arena));
        }
    }

    void attemptRead(DiskFile file, long position, int bytes) throws IOException, ColdReadException {
        var target = MemorySegment.ofArray(new byte[bytes]);
        CachedReads.attemptStep(() -> file.read(position, target));
        assertThat(target.mismatch(content.asSlice(position, bytes))).isEqualTo(-1);
    }

    ColdReadException miss(DiskFile file, long position, int bytes) {
        return assertThrows(ColdReadException.class, () -> attemptRead(file, position, bytes));
    }

    void load(ColdReadException cold, long readAheadBytes) {
        var isLoaded = new AtomicBoolean();
        cold.load(lane(), ReadPriority.CLIENT, readAheadBytes, () -> isLoaded.set(lane().isCurrent()));
        runUntil(isLoaded::get);
    }

    /// Repeats a read like a lane does, with one load each for the metadata and the data.
    <T> T readWithLoads(CachedReads.Read<T, IOException> read) throws IOException, ColdReadException {
        for (int loadCount = 0; loadCount < 2; loadCount++) {
            try {
                return CachedReads.attempt(read);
            } catch (ColdReadException cold) {
                load(cold, 0);
            }
        }
        return CachedReads.attempt(read);
    }

    @Test
    void freshly_written_data_is_read_without_a_cold_load() throws Exception {
        try (var file = cachedFile("f")) {
            attemptRead(file, 1, FILE_BYTES - 1);
            attemptRead(file, FILE_BYTES, 0);
        }
    }

    @Test
    void a_load_brings_in_the_missed_range_and_little_else() throws Exception {
        try (var file = coldFile("f")) {
            load(miss(file, 100, MIDDLE), 0);
            attemptRead(file, 100, MIDDLE);
            var _ = miss(file, 100, MIDDLE + (64 << 10));
        }
    }

    @Test
    void independent_reads_are_retried_once_after_the_last_load() throws Exception {
        try (var file = coldFile("f")) {
            var positions = List.of(0, MIDDLE, MIDDLE, FILE_BYTES - 1);
            var cold = ColdReadException.of(
                    positions.stream().map(position -> miss(file, position, 1)).toList());
            var retryCount = new AtomicInteger();
            cold.load(lane(), ReadPriority.BACKGROUND, retryCount::incrementAndGet);
            runUntil(() -> retryCount.get() > 0);
            for (int position : positions) attemptRead(file, position, 1);
            assertThat(retryCount).hasValue(1);
        }
    }

    @Test
    void read_ahead_is_loaded_up_to_the_end_of_the_file() throws Exception {
        try (var file = coldFile("f")) {
            load(miss(file, 0, 1), 4L * FILE_BYTES);
            runUntil(() ->
                    catchThrowableOfType(ColdReadException.class, () -> attemptRead(file, 0, FILE_BYTES)) == null);
        }
    }

    @Test
    void a_blocking_read_waits_even_within_an_attempt() throws Exception {
        coldFile("f").close();
        var read = CachedReads.attempt(() -> CachedReads.blocking(() -> disk().read("f")));
        assertThat(read.mismatch(content)).isEqualTo(-1);
    }

    @Test
    void a_file_that_the_attempt_has_closed_is_loaded() throws Exception {
        coldFile("f").close();
        assertThatThrownBy(() -> CachedReads.attempt(() -> disk().read("f"))).isInstanceOf(ColdReadException.class);
        assertThat(readWithLoads(() -> disk().read("f")).mismatch(content)).isEqualTo(-1);
    }

    @Test
    void an_open_file_is_loaded_after_it_was_renamed_or_deleted() throws Exception {
        try (var file = coldFile("f")) {
            disk().rename("f", "g");
            load(miss(file, 0, 10), 0);
            attemptRead(file, 0, 10);
            disk().delete("g");
            load(miss(file, MIDDLE, 10), 0);
            attemptRead(file, MIDDLE, 10);
        }
    }

    @Test
    void the_load_of_a_file_that_is_gone_completes_and_the_next_open_fails() throws Exception {
        var file = coldFile("f");
        var cold = miss(file, 0, 10);
        file.close();
        disk().delete("f");
        load(cold, MIDDLE);
        assertThatThrownBy(() -> readWithLoads(() -> disk().open("f"))).isInstanceOf(IOException.class);
    }

    @Test
    void a_read_past_the_end_of_a_cold_file_fails() throws Exception {
        try (var file = coldFile("f")) {
            for (long position : List.of(FILE_BYTES - 1, 2 * FILE_BYTES))
                assertThatThrownBy(() -> readWithLoads(() -> {
                            file.read(position, MemorySegment.ofArray(new byte[2]));
                            return true;
                        }))
                        .isInstanceOf(IOException.class);
        }
    }

    @Test
    void an_unknown_name_is_looked_up_by_an_io_thread() throws Exception {
        assertThatThrownBy(() -> CachedReads.attempt(() -> disk().open("f"))).isInstanceOf(ColdReadException.class);
        assertThatThrownBy(() -> CachedReads.attempt(() -> disk().exists("f"))).isInstanceOf(ColdReadException.class);
        assertThat(readWithLoads(() -> disk().exists("f"))).isFalse();
    }

    @Test
    void deletions_complete_on_the_lane_in_order() throws Exception {
        coldFile("large").close();
        disk().create("small", 1).close();
        var done = new LinkedBlockingQueue<String>();
        for (var name : List.of("large", "missing", "small"))
            disk().delete(
                            name,
                            lane(),
                            () -> done.add(lane().isCurrent() ? name : "off the lane"),
                            e -> done.add(e.toString()));
        runUntil(() -> done.size() == 3);
        assertThat(done).containsExactly("large", "missing", "small");
        assertThat(disk().names()).isEmpty();
    }
}
