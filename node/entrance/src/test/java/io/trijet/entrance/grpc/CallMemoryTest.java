// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.environment.MemoryBudget;
import io.trijet.environment.MemoryHolder;
import io.trijet.environment.MemoryShare;
import io.trijet.session.call.Method;
import java.util.ArrayDeque;
import java.util.List;
import org.junit.jupiter.api.Test;

final class CallMemoryTest {
    private static final int LOOPS = 64;
    private static final int CALL_BYTES = 1 << 10;

    private final MemoryBudget budget = MemoryBudget.standard();
    private final CallMemory memory = new CallMemory(budget, LOOPS);

    /// Returns what a new connection holds when it becomes busy.
    private long flood(Method method) {
        long held = 0;
        for (; memory.admits(method, held); held += CALL_BYTES) memory.add(CALL_BYTES);
        return held;
    }

    @Test
    void floods_of_sends_leave_a_third_of_the_share_to_the_broker_acknowledgements_and_polite_clients() {
        long third = budget.limitBytes(MemoryShare.REQUESTS) / 3;
        long first = flood(Method.SEND_MESSAGE);
        for (int i = 0; i < 20; i++) flood(Method.SEND_MESSAGE);

        assertThat(first).isBetween(third, third + CALL_BYTES);
        assertThat(budget.usedBytes(MemoryShare.REQUESTS)).isLessThan(2 * third + (200 << 10));
        assertThat(memory.admits(Method.SEND_MESSAGE, CALL_BYTES)).isTrue();
        assertThat(memory.admits(Method.ACK_MESSAGE, first)).isTrue();
    }

    @Test
    void when_others_have_overfilled_the_share_acknowledgements_go_on_within_the_reserves() {
        budget.open(MemoryHolder.HTTP_RESPONSES).set(budget.heapBytes());
        long held = 0;
        for (int i = 0; i < 100; i++) held += flood(Method.ACK_MESSAGE);

        assertThat(held).isBetween(budget.heapBytes() / 51, budget.heapBytes() / 49);
        assertThat(memory.isOverdrawnBy(held)).isTrue();
        assertThat(memory.isOverdrawnBy(CALL_BYTES)).isFalse();
    }

    @Test
    void consumers_go_on_each_time_that_sends_fill_the_share_and_others_overdraw_it() {
        var others = budget.open(MemoryHolder.HTTP_RESPONSES);
        for (int round = 0; round < 2; round++) {
            flood(Method.SEND_MESSAGE);
            others.set(budget.limitBytes(MemoryShare.REQUESTS));

            assertThat(memory.admits(Method.SEND_MESSAGE, 0)).isFalse();
            assertThat(memory.admits(Method.RECEIVE_MESSAGE, CALL_BYTES)).isTrue();
            assertThat(List.of(Method.ACK_MESSAGE, Method.CHANGE_INVISIBLE_DURATION, Method.HEARTBEAT, Method.CHECK))
                    .allMatch(method -> memory.admits(method, 1000 * CALL_BYTES));
            assertThat(memory.isOverdrawnBy(1000 * CALL_BYTES)).isFalse();
            others.set(0);
        }
    }

    @Test
    void many_loops_take_turns_with_large_requests_also_after_one_is_cancelled() {
        var timers = new ArrayDeque<Runnable>();
        var claims = new ArrayDeque<MessageBudget.Claim>();
        for (int i = 0; i < LOOPS; i++) {
            var claim = new MessageBudget(16 << 20, memory, timers::add).share().claim(4 << 20, () -> {});
            if (i == LOOPS / 2) claim.release();
            else claims.add(claim);
        }

        while (!claims.isEmpty()) {
            assertThat(budget.usedBytes(MemoryShare.REQUESTS)).isLessThan(budget.limitBytes(MemoryShare.REQUESTS) / 3);
            assertThat(claims.element().isGranted()).isTrue();
            claims.remove().release();
            for (int due = timers.size(); due > 0; due--) timers.remove().run();
        }

        assertThat(budget.usedBytes(MemoryShare.REQUESTS)).isZero();
        assertThat(memory.hasWaiters()).isFalse();
    }
}
