// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.kept;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trijet.environment.NodeId;
import io.trijet.storage.StorageConfig;
import io.trijet.storage.StorageContext;
import io.trijet.storage.record.ArchivedRecordException;
import io.trijet.world.SimulatedNetwork;
import io.trijet.world.SimulatedNode;
import io.trijet.world.World;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Record locations have no checksum, so a damaged one must not decide how much heap a read takes.
final class KeptReaderTest {
    private static final int MAX_RECORD_BYTES = StorageConfig.forServer().maxRecordBytes();

    /// Reads the first record of an archived file of 256 MiB, whose index says that the record has this size.
    private static void readRecordOf(long bytes) throws IOException {
        var world = new World(1);
        var node = new SimulatedNode(world, new SimulatedNetwork(world), new NodeId("n0"));
        node.start();
        var context = new StorageContext(node.disk(), node.lane("shard"), node.clock(), node.meter());
        var shape = new KeptShape(0, 1L << 30, 256 << 20, 0, 2, 0, 0, 0, 0);
        var places = MemorySegment.ofArray(new byte[2 * KeptFile.PLACE_BYTES]);
        places.set(KeptFile.LONG, KeptFile.PLACE_BYTES, 1L << 29);
        places.set(KeptFile.LONG, KeptFile.PLACE_BYTES + Long.BYTES, bytes);
        try (var file = context.disk().create("index", shape.indexFileBytes())) {
            file.write(shape.placesAt() - shape.dataBytes(), places);
        }
        new KeptReader(context.disk(), "index", shape, true, context.tuning()).record(0, ArchivedRecords.NONE);
    }

    @Test
    void the_largest_record_is_requested_from_the_archive() {
        assertThatThrownBy(() -> readRecordOf(MAX_RECORD_BYTES)).isInstanceOf(ArchivedRecordException.class);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 1 << 27})
    void a_larger_record_counts_as_damage_and_is_not_read(int excessBytes) {
        assertThatThrownBy(() -> readRecordOf((long) MAX_RECORD_BYTES + excessBytes))
                .hasMessageContaining("its location in kept/index is damaged");
    }
}
