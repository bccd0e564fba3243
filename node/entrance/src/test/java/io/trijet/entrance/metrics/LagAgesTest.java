// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.trijet.broker.log.QueuePlace;
import io.trijet.environment.MemoryBudget;
import io.trijet.environment.MemoryShare;
import io.trijet.replication.Leadership;
import io.trijet.shard.account.ShardAccounts;
import io.trijet.shard.state.BrokerState;
import io.trijet.shard.state.StateChange.GroupOffset;
import io.trijet.shard.state.StateChange.OffsetsCommitted;
import io.trijet.shard.statistics.StatisticsPart;
import io.trijet.shard.view.NodeView;
import io.trijet.storage.index.QueueKey;
import io.trijet.storage.index.QueueRange;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// The log has one queue, and a message's position is its offset.
class LagAgesTest implements MessageLocator {
    private static final QueueKey QUEUE = new QueueKey("orders", 0);
    private static final long WALL = 1_800_000_000_000L;

    private long seconds;
    private long lookupSeconds;
    private boolean isIndexDamaged;
    private final List<Long> reads = new ArrayList<>();
    private final MemoryBudget budget = MemoryBudget.standard();
    private final LagAges ages =
            new LagAges(budget, () -> Duration.ofSeconds(seconds).toNanos(), () -> WALL + seconds * 1000);

    @Override
    public List<Long> positions(String shard, List<QueuePlace> places) {
        seconds += lookupSeconds;
        return List.of(isIndexDamaged ? QueuePlace.UNKNOWN : places.getFirst().queueOffset());
    }

    @Override
    public Optional<Long> storedMillis(String shard, QueuePlace place) {
        reads.add(place.queueOffset());
        return Optional.of(WALL - 600_000);
    }

    /// The queue has messages below `end`, and a consumer group at each of the offsets.
    private static NodeView view(long end, long... offsets) {
        var committed = IntStream.range(0, offsets.length)
                .mapToObj(i -> new GroupOffset("group-" + i, QUEUE, offsets[i]))
                .toList();
        var state = new BrokerState().after(new OffsetsCommitted(committed));
        var log = ViewMetricsTest.view(new Leadership.Leading(1), state)
                .shards()
                .getFirst()
                .replication();
        var ranges = new TreeMap<>(Map.of(QUEUE, new QueueRange(0, end)));
        return ViewMetricsTest.view(List.of(new NodeView.ShardView(
                "broker-a", log, end, new ShardAccounts(state, ranges), List.of(), 0, List.of(), Map::of)));
    }

    /// The age of each group's lag in seconds; -1 if it is unknown.
    private List<Integer> scrape(long atSeconds, long end, long... offsets) {
        seconds = atSeconds;
        var view = view(end, offsets);
        var scrape = ages.begin(view, this);
        var found = new ArrayList<Integer>();
        TopicLag.forEach(view, lag -> found.add((int) (scrape.millis(lag).orElse(-1000) / 1000)));
        scrape.end();
        return found;
    }

    @Test
    void messages_from_before_the_process_started_are_aged_by_their_store_time() {
        assertThat(scrape(0, 5, 2)).containsExactly(600);
        assertThat(scrape(15, 9, 2, 7)).containsExactly(615, 15);
        assertThat(reads).as("each is read once, and only old ones").containsExactly(2L);
    }

    @Test
    void an_age_is_provisional_until_a_damaged_index_entry_is_repaired() {
        scrape(0, 5);
        isIndexDamaged = true;
        assertThat(scrape(15, 5, 2)).containsExactly(15);

        isIndexDamaged = false;
        assertThat(scrape(30, 5, 2)).containsExactly(630);
    }

    @Test
    void a_messages_age_is_measured_from_the_last_scrape_that_did_not_see_it() {
        scrape(0, 0);
        scrape(15, 5);
        scrape(30, 9);
        assertThat(scrape(45, 9, 7, 2, 9)).containsExactly(30, 45, 0);
        assertThat(scrape(60, 9, 9, 5, 9)).containsExactly(0, 45, 0);
    }

    @Test
    void after_thirty_days_every_age_is_accurate_to_an_interval_or_two_percent() {
        var timeline = new LogTimeline();
        long now = Duration.ofDays(30).toSeconds();
        for (long second = 0; second <= now; second += 60) timeline.note(second, second);
        for (long age = 1; age < now; age += 1 + age / 100)
            assertThat(now - timeline.nanosBefore(now - age)).isBetween(age, age + Math.max(60, age / 50));
    }

    @Test
    void slow_lookups_take_turns_and_an_unknown_age_is_not_zero() {
        scrape(0, 0);
        lookupSeconds = LagAges.LOOKUP_TIME.toSeconds();
        assertThat(scrape(10, 9, 1, 1)).containsExactly(12, -1);
        assertThat(scrape(20, 9, 2, 2)).containsExactly(20, 22);
    }

    @Test
    void remembered_ages_stay_within_their_part_of_the_budget_and_go_with_the_lag() {
        scrape(0, 0);
        assertThat(scrape(15, 1, new long[20_000])).hasSize(20_000).allMatch(age -> age == 15);
        assertThat(budget.usedBytes(MemoryShare.STATISTICS))
                .isLessThan(StatisticsPart.LAG_AGES.limitBytes(budget) + 1_000);
        scrape(30, 1);
        assertThat(budget.usedBytes(MemoryShare.STATISTICS)).isEqualTo(LogTimeline.HEAP_BYTES);
    }

    @Test
    void the_gauges_are_written_as_the_library_writes_others() {
        assertThat(ScrapedText.of(new PrometheusRegistry(), Optional.of(view(9, 2, 9)))
                        .lines())
                .containsOnlyOnce(
                        "# TYPE rocketmq_consumer_lag_messages gauge",
                        "rocketmq_consumer_lag_messages{cluster=\"trijet\",consumer_group=\"group-0\","
                                + "node_id=\"n0\",node_type=\"broker\",topic=\"orders\"} 7.0");
    }
}
