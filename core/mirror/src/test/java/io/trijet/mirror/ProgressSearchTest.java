// SPDX-License-Identifier: Apache-2.0
package io.trijet.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.environment.Tuning;
import io.trijet.mirror.QueueScan.Entry;
import io.trijet.mirror.QueueScan.Page;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The destination's queue is written as a word: `a` and `b` are copies of the next message of these source queues,
/// `x` is a message that somebody sent to the destination, `y` such a message whose copy the group has consumed at the
/// source, `z` a copy from a third site.
final class ProgressSearchTest {
    private final StringBuilder word = new StringBuilder();
    private final List<Entry> queue = new ArrayList<>();
    private final List<Entry> consumedAtSource = new ArrayList<>();
    private final int[] counts = new int[2];
    private final CopyIndex copies = new CopyIndex(Tuning.STANDARD);
    private final ConsumedCopies consumed =
            new ConsumedCopies(mark -> mark.brokerName().equals("destination"));
    private long readCount;
    private long lostFrom = Long.MAX_VALUE;

    private static Entry entry(long offset, long id, Optional<CopyMark> mark) {
        return new Entry(
                new MirroredPlace("", 0, offset, id),
                id,
                offset,
                0,
                mark.map(one -> new Provenance(one, id, id, List.of(), List.of())));
    }

    private void fill(String letters) {
        word.append(letters);
        for (int i = 0; i < letters.length(); i++) {
            char letter = letters.charAt(i);
            int offset = queue.size();
            int source = "ab".indexOf(letter);
            var mark = Optional.<CopyMark>empty();
            if (source >= 0) mark = Optional.of(new CopyMark("m", "source", source, counts[source]++));
            if (letter == 'z') mark = Optional.of(new CopyMark("other", "source", 0, 0));
            queue.add(entry(offset, offset, mark));
            // For `x` the source has a message of a third site, from a place of the same name.
            if (letter == 'x' || letter == 'y')
                consumedAtSource.add(entry(
                        consumedAtSource.size(),
                        letter == 'y' ? offset : -1,
                        Optional.of(new CopyMark("m", "destination", 0, offset))));
        }
    }

    private QueueScan scan(List<Entry> entries) {
        return new QueueScan(offset -> {
            readCount++;
            int end = (int) Math.min(entries.size(), offset + 3);
            return CompletableFuture.completedFuture(new Page(entries.subList((int) offset, end), end, Steps::done));
        });
    }

    private long nextOffset(int begin, int... wanted) throws Exception {
        var origin = new ConsumedCopies.Origin(
                scan(consumedAtSource), consumedAtSource.size(), _ -> CompletableFuture.completedFuture(0L));
        var source = new ProgressSearch.AtSource(
                "m",
                mark -> wanted[mark.queueId()],
                place -> CompletableFuture.completedFuture(place.offset() >= lostFrom),
                message -> consumed.has(message, origin));
        return new ProgressSearch(scan(queue), copies, source)
                .stop(begin, queue.size())
                .get()
                .nextOffset();
    }

    @ParameterizedTest(name = "{0} with {1} of a and {2} of b consumed: {3}")
    @CsvSource({
        "aaaa, 0, 0, 0",
        "aaaa, 3, 0, 3",
        "aaaa, 9, 0, 4",
        "aaxxaa, 4, 0, 2",
        "yyxxaa, 2, 0, 2",
        "yyaayy, 2, 0, 6",
        "ayayxy, 2, 0, 4",
        "aaza, 3, 0, 2",
        "bbaa, 2, 0, 0",
        "abab, 2, 1, 3",
        "baaaab, 4, 1, 5",
        "abab, 2, 2, 4"
    })
    void a_group_resumes_at_the_first_message_that_it_has_consumed_at_neither_site(
            String letters, int ofA, int ofB, int expected) throws Exception {
        fill(letters);
        assertThat(nextOffset(0, ofA, ofB)).isEqualTo(expected);
    }

    @Test
    void a_send_that_is_stored_after_later_ones_hides_none_of_them() throws Exception {
        fill("a".repeat(10));
        counts[0] = 0;
        fill("a".repeat(12));
        counts[0] = 10;
        assertThat(nextOffset(0, 7, 0)).isEqualTo(7);
    }

    @Test
    void a_copy_whose_original_is_lost_is_passed_only_if_it_was_copied_back_and_consumed() throws Exception {
        fill("aaaa");
        lostFrom = 2;
        assertThat(nextOffset(0, 9, 0)).isEqualTo(2);
        consumedAtSource.add(entry(0, 2, Optional.of(new CopyMark("m", "destination", 0, 2))));
        assertThat(nextOffset(2, 9, 0)).isEqualTo(3);
    }

    @Test
    void a_groups_offset_is_never_moved_backwards() throws Exception {
        fill("abab");
        assertThat(nextOffset(3, 0, 0)).isEqualTo(3);
        assertThat(nextOffset(7, 2, 2)).isEqualTo(7);
    }

    @Test
    void a_group_waits_at_a_late_copy_until_it_has_consumed_it_at_the_source() throws Exception {
        fill("axa");
        assertThat(nextOffset(0, 2, 0)).isEqualTo(1);
        consumedAtSource.add(entry(1, 1, Optional.of(new CopyMark("m", "destination", 0, 1))));
        assertThat(nextOffset(1, 2, 0)).isEqualTo(3);
    }

    @Test
    void the_search_matches_a_full_scan_of_the_queue() throws Exception {
        var random = new Random(1);
        var letters = "aaaaaaaaabbyyyyyyyxz";
        for (int length = 1; length <= 300; length++) {
            fill(String.valueOf(letters.charAt(random.nextInt(letters.length()))));
            int[] wanted = {random.nextInt(counts[0] + 2), random.nextInt(counts[1] + 2)};
            // From the end to the beginning: `ConsumedCopies` begins anew when it is asked about an earlier message.
            for (int begin = length - 1; begin >= 0; begin--)
                assertThat(nextOffset(begin, wanted)).isEqualTo(byReadingAll(begin, wanted));
        }
    }

    private int byReadingAll(int begin, int[] wanted) {
        for (int at = begin; at < queue.size(); at++) {
            char letter = word.charAt(at);
            if (letter == 'y') continue;
            if (letter == 'x' || letter == 'z') return at;
            var mark = queue.get(at).mark().orElseThrow();
            if (mark.offset() >= wanted[mark.queueId()]) return at;
        }
        return queue.size();
    }

    @Test
    void copies_that_were_sent_are_not_read_back_and_an_idle_source_queue_costs_no_reading() throws Exception {
        fill("b" + "a".repeat(100_000));
        for (var entry : queue) copies.add(entry.offset(), entry.mark().orElseThrow());
        assertThat(nextOffset(0, 99_000, 1)).isEqualTo(99_001);
        assertThat(readCount).isZero();
    }

    @Test
    void entries_evicted_from_the_index_are_read_from_the_queue() throws Exception {
        fill("ab".repeat(CopyIndex.MAX_RUNS.standard()));
        for (var entry : queue) copies.add(entry.offset(), entry.mark().orElseThrow());
        assertThat(copies.at(CopyIndex.MAX_RUNS.standard() - 1)).isEmpty();
        assertThat(nextOffset(0, 900, 700)).isEqualTo(1_401);
    }
}
