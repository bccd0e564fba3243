// SPDX-License-Identifier: Apache-2.0
package io.trijet.dispatch.forward;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SeenRequestsTest {
    private final SeenRequests seen = new SeenRequests();

    @Test
    void duplicates_are_detected_in_any_order() {
        assertThat(seen.isNew(7, 2)).isTrue();
        assertThat(seen.isNew(7, 0)).isTrue();
        assertThat(seen.isNew(7, 1)).isTrue();
        assertThat(seen.isNew(7, 0)).isFalse();
        assertThat(seen.isNew(7, 2)).isFalse();
    }

    @Test
    void a_request_older_than_the_window_counts_as_seen_and_slots_are_reused() {
        assertThat(seen.isNew(7, 5)).isTrue();
        assertThat(seen.isNew(7, SeenRequests.WINDOW + 5)).isTrue();
        assertThat(seen.isNew(7, 5)).isFalse();
        assertThat(seen.isNew(7, 6)).isTrue();
        assertThat(seen.isNew(7, 10L * SeenRequests.WINDOW)).isTrue();
        assertThat(seen.isNew(7, 10L * SeenRequests.WINDOW - 1)).isTrue();
        assertThat(seen.isNew(7, -1)).isFalse();
    }

    @Test
    void request_ids_are_tracked_separately_for_each_process() {
        assertThat(seen.isNew(7, 0)).isTrue();
        assertThat(seen.isNew(8, 0)).isTrue();
        assertThat(seen.isNew(7, 0)).isFalse();
        assertThat(seen.isNew(8, 0)).isFalse();
        assertThat(seen.isNew(8, 1)).isTrue();
    }

    /// Else every request that the living process forwards would be dropped for good.
    @Test
    void late_requests_of_dead_processes_do_not_evict_the_live_process() {
        for (int id = 0; id < 10; id++) {
            assertThat(seen.isNew(8, id)).isTrue();
            seen.isNew(100 + id, 0);
            assertThat(seen.isNew(8, id)).isFalse();
        }
    }

    /// Ids lie near multiples of a quarter window, so that they often share a slot or lie at the window's edge.
    @ParameterizedTest(name = "seed {0}")
    @ValueSource(ints = {1, 2, 3, 4, 5})
    void a_request_is_new_if_it_is_within_the_window_and_not_in_the_set_of_all_seen(int seed) {
        var random = new Random(seed);
        var requests = new SeenRequests();
        var model = List.of(new TreeSet<Long>(), new TreeSet<Long>(), new TreeSet<Long>());
        long quarter = 5;
        for (int step = 0; step < 1_000; step++) {
            if (random.nextInt(100) == 0) quarter += 1 + random.nextInt(5);
            int boot = random.nextInt(model.size());
            long id = (quarter - random.nextInt(6)) * (SeenRequests.WINDOW / 4) + random.nextInt(4);
            var ids = model.get(boot);
            boolean isNew = ids.add(id) && id > ids.last() - SeenRequests.WINDOW;
            assertThat(requests.isNew(boot, id)).as("step %d", step).isEqualTo(isNew);
        }
    }
}
