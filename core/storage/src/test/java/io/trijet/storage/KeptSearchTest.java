// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trijet.storage.kept.OlderKeptFiles;
import io.trijet.world.SimulatedDisk;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Finds messages by key that outlive their segments.
final class KeptSearchTest {
    private final KeptFixture test = new KeptFixture(1);

    KeptSearchTest() throws IOException {}

    private SimulatedDisk kept() {
        return test.fixture.shard().directory("kept");
    }

    /// Numbers of the kept messages with this remainder of 7 that the log no longer has, the youngest first.
    private List<Long> withRest(int rest) throws IOException {
        var all = new ArrayList<Long>();
        for (long number = 0; ; number += 2) {
            var queue = KeptFixture.QUEUES.get((int) number % 4);
            if (test.queues.get(queue, number / 4).orElseThrow().record() >= test.log.startPosition()) return all;
            if (number % 7 == rest) all.addFirst(number);
        }
    }

    private void assertAllIsFound() throws IOException {
        var all = withRest(3);
        assertThat(all).hasSizeGreaterThan(20);
        assertThat(test.find("rest 3", 1000, 0)).isEqualTo(all);
        assertThat(test.find("rest 3", 5, 0)).isEqualTo(all.subList(0, 5));
        assertThat(test.find("number 10", 5, 0)).containsExactly(10L);
        assertThat(test.find("number 11", 5, 0)).as("another topic").isEmpty();
    }

    @Test
    void a_key_search_finds_all_kept_messages_newest_first_also_after_a_restart() throws IOException {
        test.write(600);
        for (int segments = 1; segments < 20; segments += 3) test.deleteSegments(segments);
        assertAllIsFound();
        test.fixture.powerCut();
        test.open();
        assertAllIsFound();
        var start = test.queues.get(KeptFixture.QUEUES.get(0), 25).orElseThrow().record();
        assertThat(test.find("rest 3", 1000, start))
                .isEqualTo(withRest(3).stream().filter(number -> number >= 100).toList());
    }

    @Test
    void files_without_keys_can_be_read_and_get_some() throws IOException {
        test.write(600);
        for (int segments = 1; segments < 20; segments += 3) test.deleteSegments(segments);
        test.fixture.powerCut();
        for (var name : kept().names())
            kept().replace(name, MemorySegment.ofArray(OlderKeptFiles.withoutKeys(kept().bytes(name))));
        test.open();
        test.assertKeptFrom(0);
        assertThat(test.find("rest 3", 1000, 0)).isEmpty();
        for (int round = 0; round < 30; round++) test.deleteSegments(19);
        test.assertKeptFrom(0);
        assertAllIsFound();
    }

    @Test
    void a_damaged_key_index_is_reported_and_fetched_from_another_member() throws IOException {
        var other = new KeptFixture(2);
        for (var each : List.of(test, other)) {
            each.write(100);
            each.deleteSegments(2);
        }
        var all = withRest(3);
        var name = kept().names().getFirst();
        kept().rot(name, OlderKeptFiles.keysAt(kept().bytes(name)) + 5, 1);
        assertThatThrownBy(() -> test.find("rest 3", 1000, 0)).hasMessageContaining("the key index in kept/" + name);
        assertThat(test.fixture.meter().count(StorageMetric.KEPT_RECORDS_DAMAGED))
                .isPositive();
        assertThat(test.takeFrom(other)).isTrue();
        assertThat(test.find("rest 3", 1000, 0)).isEqualTo(all);
    }
}
