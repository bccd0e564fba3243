// SPDX-License-Identifier: Apache-2.0
package io.trijet.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.environment.Tuning;
import io.trijet.protocol.body.MessageQueue;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SharedPagesTest {
    private static final MessageQueue QUEUE = new MessageQueue("orders", "broker-a", 0);
    private static final int PAGE = 10;

    private SharedPages pages = new SharedPages(Tuning.STANDARD);
    private final List<Long> asked = new ArrayList<>();
    private final ArrayDeque<CompletableFuture<Void>> unanswered = new ArrayDeque<>();

    private QueueScan scan(MessageQueue queue) {
        return pages.scan(queue, offset -> {
            asked.add(offset);
            unanswered.add(new CompletableFuture<>());
            return unanswered
                    .getLast()
                    .thenApply(_ -> new QueueScan.Page(
                            LongStream.range(offset, offset + PAGE)
                                    .mapToObj(at -> new QueueScan.Entry(
                                            new MirroredPlace("broker-a", 0, at, at), at, at, 0, Optional.empty()))
                                    .toList(),
                            offset + PAGE,
                            Steps::done));
        });
    }

    private static CompletableFuture<Long> search(QueueScan scan, long from, long wanted) {
        return scan.first(from, Long.MAX_VALUE, entry -> entry.offset() == wanted)
                .thenApply(entry -> entry.orElseThrow().offset());
    }

    private void answerAll() {
        while (!unanswered.isEmpty()) unanswered.remove().complete(null);
    }

    @Test
    void scans_that_run_together_read_each_page_once() {
        var one = scan(QUEUE);
        var other = scan(QUEUE);
        var late = scan(QUEUE);

        var first = search(one, 0, 25);
        var second = search(other, 0, 27);
        answerAll();

        assertThat(first).isCompletedWithValue(25L);
        assertThat(second).isCompletedWithValue(27L);
        assertThat(search(late, 13, 21)).isCompletedWithValue(21L);
        assertThat(asked).containsExactly(0L, 10L, 20L);
    }

    @Test
    void a_scan_gets_no_page_from_before_it_began_and_none_of_another_queue() {
        var elsewhere = scan(new MessageQueue("orders", "broker-a", 1));
        var first = search(scan(QUEUE), 0, 5);
        var second = search(scan(QUEUE), 0, 5);
        var third = search(elsewhere, 0, 5);
        answerAll();

        assertThat(List.of(first, second, third))
                .allSatisfy(found -> assertThat(found).isCompletedWithValue(5L));
        assertThat(asked).containsExactly(0L, 0L, 0L);
    }

    @Test
    void a_page_that_failed_is_asked_for_again() {
        var other = scan(QUEUE);
        var failed = search(scan(QUEUE), 0, 5);
        unanswered.remove().completeExceptionally(new SiteException(SiteException.Kind.BUSY, "busy"));

        var found = search(other, 0, 5);
        answerAll();

        assertThat(failed).isCompletedExceptionally();
        assertThat(found).isCompletedWithValue(5L);
    }

    @Test
    void only_the_newest_pages_are_kept() {
        var late = scan(QUEUE);
        var far = search(scan(QUEUE), 0, (long) PAGE * SharedPages.MAX_PAGES.standard());
        answerAll();
        assertThat(far).isCompleted();

        assertThat(search(late, PAGE, PAGE)).isCompleted();
        assertThat(search(late, 0, 0)).isNotDone();
    }

    @ParameterizedTest(name = "seed {0}")
    @ValueSource(ints = {1, 2, 3, 4, 5})
    void a_page_is_read_unless_it_is_among_the_last_ones_read(int seed) {
        var random = new Random(seed);
        pages = new SharedPages(_ -> seed);
        var expected = new ArrayList<Long>();
        for (var scan : Stream.generate(() -> scan(QUEUE)).limit(100).toList()) {
            long offset = random.nextInt(8 * PAGE);
            if (expected.reversed().stream().limit(seed).noneMatch(first -> first <= offset && offset < first + PAGE))
                expected.add(offset);
            var found = search(scan, offset, offset);
            answerAll();
            assertThat(found).isCompletedWithValue(offset);
            assertThat(asked).isEqualTo(expected);
        }
    }
}
