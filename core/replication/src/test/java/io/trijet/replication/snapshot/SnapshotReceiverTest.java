// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.environment.NodeId;
import io.trijet.environment.Tuning;
import io.trijet.replication.wire.MemberMessage.InstallSnapshot;
import io.trijet.storage.LogPoint;
import io.trijet.storage.Spool;
import io.trijet.world.SimulatedNetwork;
import io.trijet.world.SimulatedNode;
import io.trijet.world.World;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import org.junit.jupiter.api.Test;

class SnapshotReceiverTest {
    private static final LogPoint POINT = new LogPoint(64, 1, 2);

    private final World world = new World(1);
    private final SimulatedNode node = new SimulatedNode(world, new SimulatedNetwork(world), new NodeId("n0"));
    private final SnapshotReceiver intake = new SnapshotReceiver(10, new Spool(node.disk(), Tuning.STANDARD));

    private SnapshotReceiver.Taken take(int total, int offset, int bytes) throws IOException {
        var piece = new InstallSnapshot(1, 1, POINT, POINT, 0, total, offset, MemorySegment.ofArray(new byte[bytes]));
        if (offset == 0) intake.begin(piece);
        return intake.take(piece);
    }

    @Test
    void a_checkpoint_of_the_largest_size_is_put_together() throws IOException {
        assertThat(take(10, 0, 6)).isEqualTo(new SnapshotReceiver.Taken.More(6));
        assertThat(take(10, 6, 4)).isInstanceOf(SnapshotReceiver.Taken.Whole.class);
    }

    @Test
    void a_larger_one_is_rejected_with_the_key_to_set() throws IOException {
        assertThat(take(11, 0, 6))
                .isEqualTo(new SnapshotReceiver.Taken.Rejected(
                        "the checkpoint has 11 bytes, but at most 10 are accepted: raise checkpoint-bytes"));
    }
}
