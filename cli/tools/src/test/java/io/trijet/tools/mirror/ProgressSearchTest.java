// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.tools.mirror.ProgressSearch.Copy;
import io.trijet.tools.mirror.ProgressSearch.Source;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A queue is written as a word: `a` and `b` are copies of the next message of these source queues, `x` is a
/// message that somebody sent to the destination.
final class ProgressSearchTest {
    private final List<Optional<CopyMark>> queue = new ArrayList<>();
    private final int[] counts = new int[2];
    private long readCount;

    private void fill(String word) {
        for (int i = 0; i < word.length(); i++) {
            int source = "ab".indexOf(word.charAt(i));
            queue.add(source < 0 ? Optional.empty() : Optional.of(new CopyMark("m", "b", source, counts[source]++)));
        }
    }

    private Optional<Copy> first(long from, long end, Predicate<CopyMark> wanted) {
        for (long at = from; at < end; at++) {
            readCount++;
            var mark = queue.get((int) at).filter(wanted);
            if (mark.isPresent()) return Optional.of(new Copy(at, mark.get()));
        }
        return Optional.empty();
    }

    private long nextOffset(int begin, int... consumed) throws Exception {
        var sources = IntStream.range(0, consumed.length)
                .mapToObj(id -> new Source(mark -> mark.queueId() == id, consumed[id], consumed[id] >= counts[id]))
                .toList();
        return new ProgressSearch(this::first).nextOffset(sources, begin, queue.size());
    }

    @ParameterizedTest(name = "{0} with {1} of a and {2} of b consumed: {3}")
    @CsvSource({
        "aaaa, 0, 0, 0",
        "aaaa, 3, 0, 3",
        "aaaa, 9, 0, 4",
        "aaxxaa, 2, 0, 2",
        "aaxx, 2, 0, 2",
        "bbaa, 2, 0, 0",
        "abab, 2, 1, 3",
        "baaaab, 4, 1, 5",
        "abab, 2, 2, 4"
    })
    void a_group_goes_on_behind_what_it_consumed_and_skips_no_other_copy(String word, int ofA, int ofB, int expected)
            throws Exception {
        fill(word);
        assertThat(nextOffset(0, ofA, ofB)).isEqualTo(expected);
    }

    @Test
    void a_group_is_never_put_back() throws Exception {
        fill("abab");
        assertThat(nextOffset(3, 0, 0)).isEqualTo(3);
        assertThat(nextOffset(7, 2, 2)).isEqualTo(7);
    }

    @Test
    void it_finds_what_reading_the_whole_queue_finds() throws Exception {
        var random = new Random(1);
        for (int length = 1; length <= 300; length++) {
            fill(String.valueOf("aaaabxx".charAt(random.nextInt(7))));
            for (int round = 0; round < 20; round++) {
                int[] consumed = {random.nextInt(counts[0] + 2), random.nextInt(counts[1] + 2)};
                int begin = random.nextInt(length);
                assertThat(nextOffset(begin, consumed)).isEqualTo(byReadingAll(begin, consumed));
            }
        }
    }

    private int byReadingAll(int begin, int[] consumed) {
        int next = begin;
        for (int at = begin; at < queue.size(); at++) {
            var mark = queue.get(at);
            if (mark.isEmpty()) continue;
            if (mark.get().offset() >= consumed[mark.get().queueId()]) break;
            next = at + 1;
        }
        return next;
    }

    @Test
    void a_source_queue_that_has_been_idle_for_long_costs_no_reading() throws Exception {
        fill("b" + "a".repeat(100_000));
        assertThat(nextOffset(0, 99_000, 1)).isEqualTo(99_001);
        assertThat(readCount).isLessThan(50);
    }
}
