// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.replication.wire.MemberMessage.InstallSnapshot;
import io.trijet.storage.LogPoint;
import java.lang.foreign.MemorySegment;
import org.junit.jupiter.api.Test;

class SnapshotReceiverTest {
    private static final LogPoint POINT = new LogPoint(64, 1, 2);

    private final SnapshotReceiver intake = new SnapshotReceiver(10);

    private SnapshotReceiver.Taken take(int total, int offset, int bytes) {
        var piece = new InstallSnapshot(1, 1, POINT, POINT, 0, total, offset, MemorySegment.ofArray(new byte[bytes]));
        if (offset == 0) intake.begin(piece);
        return intake.take(piece);
    }

    @Test
    void a_checkpoint_of_the_largest_size_is_put_together() {
        assertThat(take(10, 0, 6)).isEqualTo(new SnapshotReceiver.Taken.More(6));
        assertThat(take(10, 6, 4)).isInstanceOf(SnapshotReceiver.Taken.Whole.class);
    }

    @Test
    void a_larger_one_is_rejected_with_the_key_to_set() {
        assertThat(take(11, 0, 6))
                .isEqualTo(new SnapshotReceiver.Taken.Rejected(
                        "the checkpoint has 11 bytes, but at most 10 are accepted: raise checkpoint-bytes"));
    }
}
