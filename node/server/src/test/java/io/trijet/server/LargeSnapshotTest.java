// SPDX-License-Identifier: Apache-2.0
package io.trijet.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.trijet.config.Configuration;
import io.trijet.config.ServerConfig;
import io.trijet.environment.Tuning;
import io.trijet.replication.snapshot.SnapshotReceiver;
import io.trijet.replication.state.HardStateStore;
import io.trijet.replication.wire.MemberMessage.InstallSnapshot;
import io.trijet.runtime.FileDisk;
import io.trijet.storage.LogPoint;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A snapshot of the default `checkpoint-bytes`, which is as large as the default heap, on a real disk.
final class LargeSnapshotTest {
    private static final int MAX_BYTES = 256 << 20;
    private static final LogPoint POINT = new LogPoint(64, 1, 2);
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    private final MemorySegment piece = MemorySegment.ofArray(new byte[1 << 20]);

    @Test
    @Tag("long")
    @Tag("limit:checkpoint-bytes")
    void the_largest_snapshot_is_stored_without_the_heap_and_a_larger_one_is_rejected(@TempDir Path data)
            throws Exception {
        var config = ServerConfig.of(Configuration.load(null, Map.of(), Map.of()), "c1")
                .node();
        try (var disk = FileDisk.at(data)) {
            var store = new HardStateStore(disk, true);
            var receiver = new SnapshotReceiver(
                    config.settings().replication().limits().checkpointBytes(), store.newSpool(Tuning.STANDARD));
            assertThat(receive(receiver, MAX_BYTES + 1).toString()).contains("raise checkpoint-bytes");
            long before = THREADS.getCurrentThreadAllocatedBytes();

            store.saveSnapshot(((SnapshotReceiver.Taken.Whole) receive(receiver, MAX_BYTES)).snapshot());
            var stored = store.snapshot().orElseThrow().state();

            assertThat(THREADS.getCurrentThreadAllocatedBytes() - before).isLessThan(MAX_BYTES / 16);
            assertThat(stored.byteSize()).isEqualTo(MAX_BYTES);
            for (int at = 0; at < MAX_BYTES; at += 1 << 20)
                assertThat(stored.asSlice(at, 1 << 20).mismatch(pieceAt(at))).isNegative();
        }
    }

    private SnapshotReceiver.Taken receive(SnapshotReceiver receiver, int total) throws IOException {
        receiver.begin(message(total, 0));
        var taken = receiver.take(message(total, 0));
        while (taken instanceof SnapshotReceiver.Taken.More(int offset)) taken = receiver.take(message(total, offset));
        return taken;
    }

    private InstallSnapshot message(int total, int offset) {
        return new InstallSnapshot(1, 1, POINT, POINT, 0, total, offset, pieceAt(offset));
    }

    private MemorySegment pieceAt(int offset) {
        return piece.fill((byte) (offset >> 20));
    }
}
