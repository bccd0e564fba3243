// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.index;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.IntSummaryStatistics;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class TablePagesTest {
    /// With an odd seed, some queues were recreated, so their numbers are out of order.
    @ParameterizedTest(name = "seed {0}")
    @ValueSource(ints = {1, 2, 3, 4, 5})
    void a_search_visits_exactly_the_pages_whose_range_includes_the_queue(int seed) {
        var random = new Random(seed);
        var pages = new TablePages();
        var model = new ArrayList<IntSummaryStatistics>();
        int nextNumber = 0;
        while (model.size() < 30) {
            var numbers = new IntSummaryStatistics();
            for (int lines = random.nextInt(4); lines > 0; lines--) {
                nextNumber += 1 + random.nextInt(3);
                numbers.accept(seed % 2 == 1 && random.nextInt(10) == 0 ? random.nextInt(100) : nextNumber);
            }
            pages.add(MemorySegment.ofArray(new byte[8]), numbers);
            model.add(numbers);
            for (int i = 0; i < 20; i++) {
                int number = random.nextInt(nextNumber + 5);
                var visited = IntStream.iterate(
                        pages.next(number, 0), page -> page < pages.count(), page -> pages.next(number, page + 1));
                var expected = IntStream.range(0, model.size())
                        .filter(page -> model.get(page).getMin() <= number
                                && number <= model.get(page).getMax());
                assertThat(visited.toArray()).isEqualTo(expected.toArray());
            }
        }
    }
}
