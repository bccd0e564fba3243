// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.index;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class LongRowsTest {
    @ParameterizedTest(name = "seed {0}")
    @ValueSource(ints = {1, 2, 3, 4, 5})
    void rows_that_share_a_pool_behave_like_lists_and_return_all_memory(int seed) {
        var random = new Random(seed);
        var pool = new RowBlocks(3 + seed % 2, _ -> seed);
        var all = List.of(new LongRows(pool), new LongRows(pool));
        var models = List.of(new ArrayList<long[]>(), new ArrayList<long[]>());
        for (int step = 0; step < 300; step++) {
            int changed = random.nextInt(2);
            change(all.get(changed), models.get(changed), pool, random);
            for (int i = 0; i < 2; i++) assertHolds(all.get(i), models.get(i), pool.width());
            long allowed = random.nextInt(10_000);
            assertThat(pool.trimSpare(pool.usedBytes() + allowed)).isBetween(0L, allowed);
        }
        for (var rows : all) rows.dropFirst(rows.count());
        assertThat(pool.usedBytes()).isZero();
    }

    private static void change(LongRows rows, List<long[]> model, RowBlocks pool, Random random) {
        int some = random.nextInt(model.size() + 1);
        switch (random.nextInt(4)) {
            case 0 -> {
                rows.dropFirst(some);
                model.subList(0, some).clear();
            }
            case 1 -> {
                rows.truncateTo(some);
                model.subList(some, model.size()).clear();
            }
            default -> {
                for (int count = random.nextInt(2 * pool.blockRows()); count > 0; count--) {
                    var row = random.longs(pool.width()).toArray();
                    if (row.length == 3) rows.add(row[0], row[1], row[2]);
                    else rows.add(row[0], row[1], row[2], row[3]);
                    model.add(row);
                }
            }
        }
    }

    private static void assertHolds(LongRows rows, List<long[]> model, int width) {
        var expected = new long[model.size() * width];
        Arrays.setAll(expected, i -> model.get(i / width)[i % width]);
        var found = new long[rows.count() * width];
        Arrays.setAll(found, i -> rows.get(i / width, i % width));
        assertThat(found).isEqualTo(expected);
    }
}
