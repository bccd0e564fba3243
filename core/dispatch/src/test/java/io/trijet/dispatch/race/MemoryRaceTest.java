// SPDX-License-Identifier: Apache-2.0
package io.trijet.dispatch.race;

import static io.trijet.dispatch.race.Interleavings.check;
import static io.trijet.dispatch.race.Interleavings.concurrently;
import static io.trijet.dispatch.race.Interleavings.explore;
import static io.trijet.dispatch.race.Interleavings.shared;

import io.trijet.environment.MemoryBudget;
import io.trijet.environment.MemoryHolder;
import io.trijet.environment.MemoryShare;
import io.trijet.storage.index.IndexMemory;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The memory accounts and permits that the lanes of a node share.
@Tag("long")
final class MemoryRaceTest {
    @Test
    void the_budget_equals_the_sum_of_its_accounts() {
        explore(() -> {
            var budget = shared(MemoryBudget.standard());
            var common = shared(budget.open(MemoryHolder.HTTP_RESPONSES));
            var own = shared(budget.open(MemoryHolder.HTTP_RESPONSES));
            concurrently(
                    () -> {
                        common.reserve(10);
                        own.reserve(100);
                    },
                    () -> common.set(1000));
            check("used bytes", budget.usedBytes(MemoryShare.REQUESTS), common.heldBytes() + own.heldBytes());
        });
    }

    @Test
    void indexes_that_close_return_their_memory_to_the_others() {
        explore(() -> {
            var memory = shared(IndexMemory.standalone());
            var staying = memory.open();
            staying.set(10, 10);
            long allowanceBytes = staying.allowanceBytes();
            Runnable shard = () -> {
                var portion = memory.open();
                portion.set(1000, 100);
                portion.close();
            };
            concurrently(shard, shard);
            check("allowance", staying.allowanceBytes(), allowanceBytes);
        });
    }

    @Test
    void the_only_draft_permit_is_granted_once() {
        explore(() -> {
            var permits = shared(IndexMemory.standalone().draftPermits());
            var granted = new AtomicInteger();
            Runnable shard = () -> granted.addAndGet(permits.open().tryAcquire() ? 1 : 0);
            concurrently(shard, shard);
            check("granted permits", granted.get(), 1);
        });
    }
}
