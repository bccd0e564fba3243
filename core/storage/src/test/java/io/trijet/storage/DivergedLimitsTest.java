// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.lang.foreign.ValueLayout;
import java.util.Comparator;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Limits for the log tails that were cut and are kept in `diverged/`.
final class DivergedLimitsTest {
    private final LogFixture fixture = new LogFixture(1);

    /// Cuts `times` tails of one record each, a second apart. Returns the bytes of one file.
    private long cut(CommitLog log, int times) throws IOException {
        for (int i = 0; i < times; i++) {
            fixture.on(() -> LogFixture.append(log, 1, "same length"));
            fixture.persist(log);
            fixture.on(() -> log.truncateTo(0));
            fixture.settle();
        }
        return fixture.shard().directory("diverged").bytes(kept().getFirst().file()).length;
    }

    private List<LogInspection.Kept> kept() throws IOException {
        return LogInspection.diverged(fixture.shard());
    }

    @Test
    void one_diverged_tail_above_the_count_limit_deletes_the_oldest() throws IOException {
        var log = fixture.format(LogFixture.TINY.withDiverged(new DivergedLimits(1 << 20, 3)));
        cut(log, 3);
        assertThat(kept()).hasSize(3);
        var oldest = kept().stream()
                .min(Comparator.comparingLong(LogInspection.Kept::wallMillis))
                .orElseThrow();
        cut(log, 1);
        assertThat(kept()).hasSize(3).doesNotContain(oldest);
        assertThat(fixture.meter().count(StorageMetric.DIVERGED_FILES_DROPPED)).isEqualTo(1);
    }

    @Test
    void the_size_limit_for_diverged_tails_is_exact_to_the_byte() throws IOException {
        var log = fixture.format();
        long one = cut(log, 1);
        fixture.on(log::close);
        fixture.kill();
        var exact = fixture.open(LogFixture.TINY.withDiverged(new DivergedLimits(2 * one, 9)), DamagePolicy.REFUSE);
        cut(exact, 1);
        assertThat(kept()).hasSize(2);
        fixture.on(exact::close);
        fixture.kill();
        var less = fixture.open(LogFixture.TINY.withDiverged(new DivergedLimits(3 * one - 1, 9)), DamagePolicy.REFUSE);
        cut(less, 1);
        assertThat(kept()).hasSize(2);
    }

    @Test
    void the_newest_diverged_tail_is_kept_even_if_it_exceeds_the_size_limit() throws IOException {
        var log = fixture.format(LogFixture.TINY.withDiverged(new DivergedLimits(0, 1)));
        for (var text : List.of("first", "second", "third")) {
            fixture.on(() -> LogFixture.append(log, 1, text));
            fixture.persist(log);
            var tail = LogFixture.bytes(log);
            fixture.on(() -> log.truncateTo(0));
            fixture.settle();
            assertThat(kept()).hasSize(1);
            assertThat(DivergedTails.content(fixture.shard(), kept().getFirst()).toArray(ValueLayout.JAVA_BYTE))
                    .as(text)
                    .isEqualTo(tail);
        }
        assertThat(fixture.meter().count(StorageMetric.DIVERGED_FILES_DROPPED)).isEqualTo(2);
    }

    @Test
    void invalid_limits_for_diverged_tails_are_rejected() {
        assertThatThrownBy(() -> new DivergedLimits(-1, 1)).hasMessageContaining("diverged-bytes");
        assertThatThrownBy(() -> new DivergedLimits(0, 0)).hasMessageContaining("diverged-count");
    }
}
