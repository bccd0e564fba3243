// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trijet.world.NodeDied;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What a log remembers and permits after it was truncated, reset or shortened.
final class LogDeletionTest {
    private final LogFixture fixture = new LogFixture(1);
    private final CommitLog log = fixture.format();
    private final LogPoint endOfFirstTerm;

    LogDeletionTest() throws IOException {
        fixture.appendAll(log, 1, 0, 30);
        endOfFirstTerm = log.lastPoint();
        fixture.appendAll(log, 2, 30, 60);
        fixture.persist(log);
    }

    @Test
    void a_truncated_term_is_forgotten() throws IOException {
        fixture.on(() -> log.truncateTo(endOfFirstTerm.position()));

        assertThat(log.terms()).containsExactly(new TermStart(1, 0));
    }

    @Test
    void records_after_a_reset_count_as_durable_only_once_they_are() throws IOException {
        fixture.on(() -> log.resetTo(endOfFirstTerm));
        fixture.appendAll(log, 3, 100, 105);
        assertThat(log.persistedEnd()).isEqualTo(endOfFirstTerm.position());

        fixture.persist(log);
        fixture.powerCut();
        assertThat(LogFixture.texts(fixture.open())).isEqualTo(LogFixture.texts(100, 105));
    }

    @Test
    void a_new_start_must_lie_inside_of_the_log() throws IOException {
        var origin = log.startPoint();
        fixture.on(() -> {
            assertThat(log.beginAt(log.lastPoint())).isFalse();
            assertThat(log.beginAt(endOfFirstTerm)).isTrue();
            assertThat(log.beginAt(endOfFirstTerm)).isFalse();
            assertThat(log.beginAt(origin)).isFalse();
        });
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3})
    void a_deletion_that_fails_stops_all_others(int failing) {
        List<LogFixture.Change> deletions = List.of(
                () -> log.truncateTo(endOfFirstTerm.position()),
                () -> log.deleteBelow(endOfFirstTerm.position()),
                () -> log.beginAt(endOfFirstTerm),
                () -> log.resetTo(endOfFirstTerm));
        fixture.root().faults().failFsyncs(_ -> true, 100);
        assertThatThrownBy(() -> fixture.on(deletions.get(failing))).isInstanceOf(IOException.class);
        fixture.root().faults().clear();

        for (var deletion : deletions)
            assertThatThrownBy(() -> fixture.on(deletion)).isInstanceOf(IOException.class);
        fixture.settle();
        assertThat(fixture.failures).hasSize(1);
    }

    @Test
    void the_segments_above_a_truncation_are_durably_deleted() throws IOException {
        var last = Segment.name(log.segments().getLast().start());
        fixture.on(() -> log.truncateTo(LogFixture.SEGMENT_BYTES));

        assertThat(fixture.segments().names()).doesNotContain(last);
        assertThat(fixture.segments().durableBytes(last)).isEmpty();
    }

    @Test
    void a_reset_that_a_crash_interrupts_leaves_all_old_records_or_none() throws IOException {
        for (int call = 0; ; call++) {
            var each = new LogFixture(call);
            var old = each.format();
            var origin = old.startPoint();
            each.appendAll(old, 1, 0, 60);
            each.persist(old);
            each.root().faults().crashAtCall(call, each.node::kill);
            try {
                each.on(() -> old.resetTo(origin));
                assertThat(call).isGreaterThan(4);
                return;
            } catch (NodeDied _) {
                each.root().faults().clear();
                each.node.start();
            }
            assertThat(LogFixture.texts(each.open()).size()).isIn(0, 60);
        }
    }
}
