// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.append;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.shard.ShardFixture;
import io.trijet.storage.record.RecordKind;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// What the leader of two replicas in mode `sync` reports about its appends.
final class AppenderTest {
    private final ShardFixture leader;
    private final ShardFixture follower;
    private final Appender appender;
    private final List<AppendOutcome> outcomes = new ArrayList<>();

    AppenderTest() throws IOException {
        var pair = ShardFixture.pair();
        leader = pair.leader();
        follower = pair.follower();
        appender = leader.appender;
    }

    private void append(AppendListener listener) {
        leader.on(() -> assertThat(appender.append(
                        RecordKind.LOG_START, Long.BYTES, (target, _) -> target.fill((byte) 0), listener))
                .isEqualTo(leader.log.end()));
    }

    private void runMillis(long millis) {
        leader.world.runFor(Duration.ofMillis(millis).toNanos());
    }

    private static void stallDisk(ShardFixture replica, long millis) {
        replica.node
                .disk()
                .faults()
                .stallUntil(replica.world.nanos() + Duration.ofMillis(millis).toNanos());
    }

    @Test
    void an_append_and_a_wait_for_it_are_safe_only_once_the_replica_has_it() {
        stallDisk(follower, 200);
        append(outcomes::add);
        leader.on(() -> appender.whenSafe(outcomes::add));
        runMillis(150);
        assertThat(outcomes).isEmpty();

        runMillis(150);
        assertThat(outcomes).containsExactly(AppendOutcome.SAFE, AppendOutcome.SAFE);
        assertThat(appender.isInDoubt()).isFalse();
    }

    @Test
    void a_wait_for_a_log_that_is_safe_ends_at_once() {
        leader.on(() -> appender.whenSafe(outcomes::add));

        assertThat(outcomes).containsExactly(AppendOutcome.SAFE);
    }

    @Test
    void pending_and_later_appends_report_that_the_replica_is_gone() {
        follower.node.kill();
        append(appender.untilServed(outcomes::add));
        runMillis(400);
        assertThat(outcomes).containsExactly(AppendOutcome.NO_REPLICA);

        append(outcomes::add);
        append(outcomes::add);
        runMillis(1);
        leader.on(() -> appender.whenSafe(outcomes::add));
        assertThat(outcomes).hasSize(4).containsOnly(AppendOutcome.NO_REPLICA);
    }

    @ParameterizedTest
    @CsvSource({"true, FLUSH_TIMEOUT", "false, REPLICA_TIMEOUT"})
    void each_append_times_out_by_itself_and_names_the_late_disk(boolean isLeaderLate, AppendOutcome expected) {
        stallDisk(isLeaderLate ? leader : follower, 1000);
        append(outcomes::add);
        runMillis(200);
        leader.on(() -> appender.whenSafe(outcomes::add));

        runMillis(400);
        assertThat(outcomes).containsExactly(expected);
        runMillis(1000);
        assertThat(outcomes).containsExactly(expected, expected);
    }

    @Test
    void the_outcome_is_unknown_when_the_leadership_ends() {
        append(outcomes::add);
        leader.on(appender::close);
        runMillis(100);

        assertThat(outcomes).containsExactly(AppendOutcome.UNKNOWN);
        assertThat(appender.isOpen()).isFalse();
        assertThat(appender.isLeading()).isFalse();
    }

    @Test
    void a_fence_stops_new_appends_and_pending_ones_are_still_reported() {
        append(outcomes::add);
        appender.fence(true);
        runMillis(100);

        assertThat(appender.isOpen()).isFalse();
        assertThat(outcomes).containsExactly(AppendOutcome.SAFE);
    }

    @Test
    void a_listener_can_wait_until_the_replica_serves_the_record() {
        var served = new ArrayList<Long>();
        append(appender.untilServed(_ -> served.add(follower.replication.safeEnd())));
        runMillis(300);

        assertThat(served).containsExactly(leader.log.end());
    }

    @ParameterizedTest
    @CsvSource({"-1, 0", "60000, 60000", "60001, 0"})
    void store_times_follow_an_earlier_record_unless_it_is_over_a_minute_ahead(long aheadMillis, long expectedMillis) {
        long now = leader.node.clock().wallMillis();
        appender.sawTimestamp(now + aheadMillis);

        assertThat(appender.nextTimestamp()).isEqualTo(now + expectedMillis).isEqualTo(appender.newestTimestamp());
    }
}
