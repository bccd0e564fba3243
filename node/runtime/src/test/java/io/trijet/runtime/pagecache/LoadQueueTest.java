// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime.pagecache;

import static io.trijet.environment.ReadPriority.BACKGROUND;
import static io.trijet.environment.ReadPriority.CLIENT;
import static io.trijet.runtime.pagecache.LoadQueue.PIECE_BYTES;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.environment.ReadPriority;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class LoadQueueTest {
    private final LoadQueue queue = new LoadQueue();
    private final List<String> reads = new ArrayList<>();
    private final List<String> loaded = new ArrayList<>();

    private void add(String file, long from, long to, long readAheadTo, ReadPriority priority) {
        LoadQueue.Loader loader = (first, end) -> reads.add(file + " " + first + "-" + end);
        queue.add(
                new LoadQueue.Load(Path.of(file), from, to, readAheadTo, priority, loader),
                () -> loaded.add(file + " " + from + "-" + to));
    }

    private List<LoadQueue.Piece> start() {
        reads.clear();
        var started = queue.start();
        started.forEach(LoadQueue.Piece::read);
        return started;
    }

    private void finish(LoadQueue.Piece piece) {
        queue.finish(piece).forEach(Runnable::run);
    }

    @Test
    void a_reader_waits_for_all_pieces_of_its_range_but_not_for_read_ahead() {
        add("a", 0, PIECE_BYTES + 1, 4L * PIECE_BYTES, CLIENT);
        var pieces = start();
        assertThat(pieces).hasSize(4);
        finish(pieces.get(1));
        assertThat(loaded).isEmpty();
        finish(pieces.get(0));
        assertThat(loaded).hasSize(1);
    }

    @Test
    void bytes_in_flight_are_not_read_again_until_they_have_arrived() {
        add("a", 10, 20, 0, CLIENT);
        var first = start().getFirst();
        add("a", 0, 30, 0, CLIENT);
        start().forEach(this::finish);
        assertThat(reads).containsExactly("a 0-10", "a 20-30");
        assertThat(loaded).isEmpty();
        finish(first);
        assertThat(loaded).containsExactly("a 10-20", "a 0-30");
        add("a", 0, 30, 0, CLIENT);
        start();
        assertThat(reads).containsExactly("a 0-30");
    }

    @Test
    void background_work_gets_a_part_of_the_threads_and_a_smaller_one_while_clients_wait() {
        add("old", 0, 100L * PIECE_BYTES, 0, BACKGROUND);
        assertThat(start()).hasSize(LoadQueue.MAX_BACKGROUND).allSatisfy(this::finish);
        add("new", 0, 100L * PIECE_BYTES, 0, CLIENT);
        start();
        assertThat(reads)
                .hasSize(LoadQueue.MAX_RUNNING)
                .filteredOn(read -> read.startsWith("old"))
                .hasSize(LoadQueue.MIN_BACKGROUND);
    }

    @Test
    void a_background_piece_that_a_client_needs_gets_its_priority() {
        add("a", 0, 100L * PIECE_BYTES, 0, BACKGROUND);
        add("b", 0, 10, 0, BACKGROUND);
        start();
        add("b", 3, 4, 0, CLIENT);
        start();
        assertThat(reads).containsExactly("b 0-10");
    }

    @Test
    void a_long_queue_drops_only_read_ahead() {
        add("a", 0, 1, 1L << 40, CLIENT);
        assertThat(queue.queuedCount()).isEqualTo(LoadQueue.MAX_QUEUED_FOR_READ_AHEAD);
        add("b", 0, 1, 1L << 40, CLIENT);
        assertThat(queue.queuedCount()).isEqualTo(LoadQueue.MAX_QUEUED_FOR_READ_AHEAD + 1);
    }
}
