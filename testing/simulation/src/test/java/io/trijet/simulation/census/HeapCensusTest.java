// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation.census;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.environment.Address;
import io.trijet.environment.NodeId;
import io.trijet.environment.Tuning;
import io.trijet.protocol.Response;
import io.trijet.storage.Spool;
import io.trijet.world.SimulatedNetwork;
import io.trijet.world.SimulatedNode;
import io.trijet.world.World;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.List;
import org.junit.jupiter.api.Test;

final class HeapCensusTest {
    private static final int LARGE = 10_000;
    private static final List<HeapPart> ALL = List.of(HeapPart.values());

    private final World world = new World(1);
    private final SimulatedNode machine = new SimulatedNode(world, new SimulatedNetwork(world), new NodeId("n0"));

    @Test
    void an_object_counts_with_its_header_its_fields_and_its_text() {
        // 16 bytes for the record, 24 for the string, and 16 for its array.
        assertThat(bytes(new Address("host", 1))).isEqualTo(56);
        assertThat(bytes(new Address("x".repeat(LARGE), 1))).isBetween(LARGE + 48L, LARGE + 64L);
    }

    @Test
    void a_shared_object_counts_once() {
        var host = "x".repeat(LARGE);

        assertThat(bytes(new Address(host, 1), new Address(host, 2))).isEqualTo(bytes(new Address(host, 1)) + 16);
    }

    @Test
    void a_slice_retains_its_whole_array_and_native_memory_is_not_on_the_heap() {
        var slice = MemorySegment.ofArray(new byte[LARGE]).asSlice(0, 1);

        assertThat(bytes(Response.ok(slice))).isGreaterThan(LARGE);
        assertThat(bytes(Response.ok(Arena.ofAuto().allocate(LARGE)))).isLessThan(1_000);
    }

    @Test
    void stored_data_is_kept_apart_and_the_simulated_disk_is_left_out() throws IOException {
        try (var spool = new Spool(machine.start().disk(), Tuning.STANDARD)) {
            spool.append(MemorySegment.ofArray(new byte[LARGE]));
            var census = HeapCensus.of(List.of(spool));

            assertThat(census.bytes(List.of(HeapPart.STORED))).isBetween((long) LARGE, LARGE + 200L);
            assertThat(census.bytes(List.of(HeapPart.SERVING))).isZero();
        }
    }

    @Test
    void growth_is_described_with_its_field_and_its_path() {
        var before = HeapCensus.of(List.of(new Address("host", 1)));
        var after = HeapCensus.of(List.of(new Address("x".repeat(LARGE), 1), new Address("other", 1)));

        assertThat(after.count("Address")).isEqualTo(2);
        assertThat(after.growthSince(before, ALL))
                .startsWith("Address.host +10")
                .endsWith("through root > Address.host");
    }

    private static long bytes(Object... roots) {
        return HeapCensus.of(List.of(roots)).bytes(ALL);
    }
}
