// SPDX-License-Identifier: Apache-2.0
package io.trijet.environment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.HashSet;
import org.junit.jupiter.api.Test;

final class MemoryHolderTest {
    private static final int MAX_SHARDS = 18;

    private final MemoryBudget budget = MemoryBudget.standard();

    @Test
    void shares_and_minimums_together_fit_the_heap_with_any_number_of_shards() {
        for (long heapBytes = MemoryBudget.DEFAULT_HEAP_BYTES; heapBytes <= 64L << 30; heapBytes *= 2)
            for (int shardCount = 1; shardCount <= MAX_SHARDS; shardCount++)
                assertThat(sumOfMinimums(new MemoryBudget(heapBytes), shardCount))
                        .as("%d shards in %d bytes", shardCount, heapBytes)
                        .isBetween(heapBytes / 10, heapBytes / 100 * 30);
    }

    private static long sumOfMinimums(MemoryBudget budget, int shardCount) {
        var accounts = new HashSet<MemoryAccount>();
        for (var holder : MemoryHolder.values())
            for (int shard = 0; shard < shardCount; shard++) accounts.add(budget.open(holder, shard, shardCount));
        return accounts.stream().mapToLong(MemoryAccount::minimumBytes).sum();
    }

    @Test
    void a_default_node_grants_every_minimum_in_full() {
        long declared = 0;
        for (var holder : MemoryHolder.values()) declared += holder.minimum.totalBytes(budget.heapBytes(), 3);

        assertThat(sumOfMinimums(budget, 3)).isBetween(declared - 3, declared);
    }

    @Test
    void a_shard_keeps_a_useful_minimum_on_the_most_crowded_node() {
        assertThat(budget.open(MemoryHolder.POPPED_MESSAGES, 0, MAX_SHARDS).minimumBytes())
                .isBetween(128L << 10, 512L << 10);
    }

    @Test
    void opening_a_holder_again_does_not_multiply_its_minimum() {
        assertThat(budget.open(MemoryHolder.THROTTLED)).isSameAs(budget.open(MemoryHolder.THROTTLED, 2, 3));
        assertThat(budget.open(MemoryHolder.POPPED_MESSAGES, 1, 3))
                .isSameAs(budget.open(MemoryHolder.POPPED_MESSAGES, 1, 3))
                .isNotSameAs(budget.open(MemoryHolder.POPPED_MESSAGES, 2, 3));
        assertThatThrownBy(() -> budget.open(MemoryHolder.POPPED_MESSAGES)).isInstanceOf(AssertionError.class);
    }

    @Test
    void a_full_share_admits_only_up_to_the_minimum() {
        budget.open(MemoryHolder.HTTP_RESPONSES).set(budget.limitBytes(MemoryShare.REQUESTS));
        var strict = budget.open(MemoryHolder.THROTTLED);
        var lenient = budget.open(MemoryHolder.CLIENT_PUSHES);

        assertThat(budget.open(MemoryHolder.HTTP_RESPONSES).admits(1)).isFalse();
        assertThat(strict.admits(strict.minimumBytes())).isTrue();
        assertThat(strict.admits(strict.minimumBytes() + 1)).isFalse();
        lenient.reserve(lenient.minimumBytes() - 1);
        assertThat(lenient.admits(2)).isTrue();
        lenient.reserve(1);
        assertThat(lenient.admits(1)).isFalse();
    }

    @Test
    void a_holder_beyond_its_minimum_leaves_the_spare_bytes_free() {
        var account = budget.open(MemoryHolder.CLIENT_PUSHES);
        account.reserve(account.minimumBytes());

        assertThat(account.admits(10, account.freeBytes() - 10)).isTrue();
        assertThat(account.admits(11, account.freeBytes() - 10)).isFalse();
    }
}
