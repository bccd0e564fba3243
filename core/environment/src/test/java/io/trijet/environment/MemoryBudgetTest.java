// SPDX-License-Identifier: Apache-2.0
package io.trijet.environment;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class MemoryBudgetTest {
    private final MemoryBudget budget = new MemoryBudget(10_000);

    @Test
    void in_any_order_the_shares_fill_seventy_percent_of_the_heap_and_each_gets_its_own_part() {
        var shares = new ArrayList<>(List.of(MemoryShare.values()));
        shares.removeIf(share -> share.kind == MemoryShare.Kind.OFF_HEAP);
        for (int first = 0; first < shares.size(); first++) {
            Collections.rotate(shares, 1);
            var accounts = shares.stream().map(this::openIn).toList();
            for (var account : accounts) while (account.hasRoom(10)) account.reserve(10);
            // Polls end, and so return their loan.
            accounts.get(shares.indexOf(MemoryShare.POLLS)).set(budget.limitBytes(MemoryShare.POLLS));

            assertThat(shares.stream().mapToLong(budget::usedBytes).sum()).isEqualTo(7_000);
            assertThat(shares).allMatch(share -> budget.usedBytes(share) >= share.reservedBytes(10_000));
            accounts.forEach(account -> account.set(0));
        }
    }

    private MemoryAccount openIn(MemoryShare share) {
        return budget.open(Stream.of(MemoryHolder.values())
                .filter(holder -> holder.share == share && !holder.hasMinimum())
                .findFirst()
                .orElseThrow());
    }

    @Test
    void half_of_the_unused_state_is_lent_to_connections_and_then_to_polls() {
        budget.open(MemoryHolder.REPLICATED_STATE).set(1_200);
        assertThat(pooledLimits()).containsExactly(1_800L, 2_800L, 2_000L);

        budget.connections().set(600);

        assertThat(pooledLimits()).containsExactly(2_400L, 2_200L, 2_000L);
    }

    private List<Long> pooledLimits() {
        return Stream.of(MemoryShare.CLIENTS, MemoryShare.POLLS, MemoryShare.REQUESTS)
                .map(budget::limitBytes)
                .toList();
    }

    @Test
    void connections_never_have_to_return_more_than_they_borrowed() {
        budget.connections().set(1_900);
        assertThat(budget.overdueBytes()).isZero();

        budget.open(MemoryHolder.REPLICATED_STATE).set(7_000);

        assertThat(budget.overdueBytes()).isEqualTo(100);
    }

    @Test
    void accounts_of_one_share_add_up() {
        var one = budget.open(MemoryHolder.RECEIVES);
        one.reserve(30);
        one.release(10);
        budget.open(MemoryHolder.RECEIVES).set(5);

        assertThat(one.heldBytes()).isEqualTo(20);
        assertThat(budget.usedBytes(MemoryShare.POLLS)).isEqualTo(25);
    }

    @Test
    void a_rejection_is_counted_and_names_its_share() {
        assertThat(budget.open(MemoryHolder.REPLICATED_STATE).reject()).contains("state", "TRIJET_NODE_HEAP");
        assertThat(budget.rejectionCount(MemoryShare.STATE)).isOne();
        assertThat(budget.rejectionCount(MemoryShare.POLLS)).isZero();
    }
}
