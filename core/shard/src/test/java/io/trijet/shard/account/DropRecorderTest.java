// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.account;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.protocol.body.Drop;
import io.trijet.protocol.body.DropReason;
import io.trijet.shard.state.BrokerState;
import io.trijet.shard.state.DropTable;
import io.trijet.shard.state.StateChange;
import io.trijet.shard.state.StateChange.GroupOffset;
import io.trijet.shard.state.StateSizes;
import io.trijet.storage.index.QueueKey;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class DropRecorderTest {
    private static Drop drop(int group) {
        return Drop.of("g" + group, "T", DropReason.DELETION, 2);
    }

    @Test
    void a_drop_beyond_the_limits_of_the_table_loses_its_names_but_not_its_count() {
        var known = Set.of(DropTable.Key.of(drop(3)));
        var drops = List.of(drop(0), drop(1), Drop.unknown("g2", "T", DropReason.DELETION), drop(3));
        var unnamed = new Drop(Drop.ANY, Drop.ANY, DropReason.DELETION, 2, false, 0);

        assertThat(DropRecorder.bounded(drops, known, 3, 1 << 20)).isEqualTo(drops);
        assertThat(DropRecorder.bounded(drops, known, 1, 1 << 20)).containsExactly(unnamed, drop(0), drop(3));
        assertThat(DropRecorder.bounded(drops, known, 3, StateSizes.drop(DropTable.Key.of(drop(0)))))
                .containsExactly(unnamed, drop(0), drop(3));
    }

    @Test
    void a_large_drop_record_is_split_into_equivalent_pieces_that_end_with_its_cause() {
        var watermarks = IntStream.range(0, 600)
                .mapToObj(i -> new GroupOffset("g", new QueueKey("U", i), i))
                .toList();
        var cause = new StateChange.TopicsDeleted(List.of("T"));
        var whole = new StateChange.Dropped(
                Optional.of(cause),
                IntStream.range(0, 600).mapToObj(DropRecorderTest::drop).toList(),
                watermarks);

        var pieces = DropRecorder.inPieces(whole);

        var state = new BrokerState();
        for (var piece : pieces) state = state.after(piece);
        assertThat(pieces).hasSize(5).endsWith(cause);
        assertThat(state.drops()).containsExactlyInAnyOrderElementsOf(whole.drops());
        assertThat(state.bytes()).isEqualTo(new BrokerState().after(whole).bytes());
    }
}
