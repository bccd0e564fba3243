// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.entrance.metrics.StoredTimes.Place;
import io.trijet.storage.index.QueueKey;
import io.trijet.storage.index.QueueRange;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class LagAgesTest {
    private static final QueueKey QUEUE = new QueueKey("orders", 0);
    private static final long WALL = 1_800_000_000_000L;
    private long seconds;
    private final LagAges ages = new LagAges(() -> Duration.ofSeconds(seconds).toNanos(), () -> WALL + seconds * 1000);

    /// The queue has messages below `maxOffset`.
    private void scrape(long atSeconds, long maxOffset) {
        seconds = atSeconds;
        ages.note(Map.of("broker-a", new TreeMap<>(Map.of(QUEUE, new QueueRange(0, maxOffset)))));
    }

    private static Place at(long offset) {
        return new Place("broker-a", QUEUE, offset);
    }

    @Test
    void what_waited_before_this_process_began_is_as_old_as_it_was_stored() {
        var reads = new ArrayList<Place>();
        StoredTimes times = places -> {
            reads.addAll(places);
            return Map.of(at(2), WALL - 600_000);
        };
        scrape(0, 5);
        ages.read(List.of(at(2)), times);
        assertThat(ages.seconds(at(2))).isEqualTo(600);
        scrape(15, 9);
        ages.read(List.of(at(2), at(7)), times);
        assertThat(ages.seconds(at(2))).isEqualTo(615);
        assertThat(ages.seconds(at(7))).isEqualTo(15);
        assertThat(reads).as("each is read once, and only old ones").containsExactly(at(2));
    }

    @Test
    void a_message_is_as_old_as_the_last_scrape_that_did_not_see_it() {
        scrape(0, 5);
        scrape(15, 5);
        scrape(30, 9);
        scrape(45, 9);
        assertThat(ages.seconds(at(7))).isEqualTo(30);
        assertThat(ages.seconds(at(2))).isEqualTo(45);
    }

    @Test
    void the_oldest_scrapes_are_thinned_out_and_the_first_stays() {
        for (int i = 0; i < 10 * LagAges.MAX_SAMPLES; i++) scrape(i, 1 + i / 100);
        assertThat(ages.count()).isLessThanOrEqualTo(LagAges.MAX_SAMPLES + 1);
        assertThat(ages.seconds(at(0))).isEqualTo((double) seconds);
        long last = 1 + seconds / 100 - 1;
        assertThat(ages.seconds(at(last))).isBetween(0.0, 102.0);
    }
}
