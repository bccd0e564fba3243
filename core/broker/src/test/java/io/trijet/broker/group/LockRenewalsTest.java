// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.broker.group.LockRenewals.LockKey;
import io.trijet.environment.Tuning;
import io.trijet.shard.state.LockAge;
import io.trijet.storage.index.QueueKey;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class LockRenewalsTest {
    private final Set<LockKey> locked = new HashSet<>();
    private final LockRenewals renewals = new LockRenewals(locked::contains, Tuning.STANDARD);

    @Test
    void a_renewal_keeps_the_time_at_which_the_lock_was_taken() {
        renewals.take(List.of(key(0)), 100);
        renewals.set(key(0), LockAge.renewedAt(200));
        assertThat(renewals.of(key(0))).hasValue(new LockRenewals.Renewal(200, LockAge.PRESENT, 100));

        renewals.forget(key(0));
        assertThat(renewals.of(key(0))).isEmpty();
    }

    @Test
    void renewals_of_released_locks_do_not_accumulate() {
        for (int i = 0; i < 10 * LockRenewals.MIN_KEPT.standard(); i++) {
            locked.add(key(i));
            renewals.take(List.of(key(i)), i);
            locked.remove(key(i));
        }
        assertThat(renewals.count()).isLessThanOrEqualTo(LockRenewals.MIN_KEPT.standard());
    }

    @Test
    void renewals_of_held_locks_are_never_evicted() {
        int count = 10 * LockRenewals.MIN_KEPT.standard();
        for (int i = 0; i < count; i++) {
            locked.add(key(i));
            renewals.take(List.of(key(i)), i);
        }
        assertThat(renewals.count()).isEqualTo(count);
    }

    @Test
    void locks_that_are_taken_together_are_kept_before_their_record_is_applied() {
        var keys = IntStream.range(0, 3 * LockRenewals.MIN_KEPT.standard())
                .mapToObj(LockRenewalsTest::key)
                .toList();

        renewals.take(keys, 100);

        assertThat(renewals.count()).isEqualTo(keys.size());
    }

    private static LockKey key(int group) {
        return new LockKey("group-" + group, new QueueKey("T", 0));
    }
}
