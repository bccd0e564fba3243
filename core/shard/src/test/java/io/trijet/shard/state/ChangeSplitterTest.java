// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.protocol.body.Drop;
import io.trijet.protocol.body.DropReason;
import io.trijet.protocol.body.GroupConfig;
import io.trijet.protocol.body.TopicConfig;
import io.trijet.shard.state.StateChange.GroupOffset;
import io.trijet.storage.index.QueueKey;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Which changes are split, and into what.
final class ChangeSplitterTest {
    @Test
    void the_halves_have_every_element_once_and_in_order() {
        var whole = changesOf("a", "b", "c");
        for (int i = 0; i < whole.size(); i++)
            assertThat(ChangeSplitter.halves(whole.get(i)))
                    .containsExactly(changesOf("a").get(i), changesOf("b", "c").get(i));
    }

    @Test
    void single_elements_and_resets_are_not_split() {
        for (var change : changesOf("a"))
            assertThat(ChangeSplitter.halves(change)).isEmpty();
        var offset = new GroupOffset("g", new QueueKey("a", 0), 1);
        assertThat(ChangeSplitter.halves(new StateChange.OffsetsReset(List.of(offset, offset))))
                .isEmpty();
    }

    private static List<StateChange> changesOf(String... names) {
        var queues = Stream.of(names).map(name -> new QueueKey(name, 0)).toList();
        var offsets =
                queues.stream().map(queue -> new GroupOffset("g", queue, 1)).toList();
        var drops = Stream.of(names)
                .map(name -> Drop.of("g", name, DropReason.RESET, 1))
                .toList();
        return List.of(
                new StateChange.TopicsPut(
                        Stream.of(names).map(name -> TopicConfig.of(name, 1, 6)).toList()),
                new StateChange.GroupsPut(
                        Stream.of(names).map(GroupConfig::named).toList()),
                new StateChange.OffsetsCommitted(offsets),
                new StateChange.Acknowledged(offsets),
                new StateChange.QueuesLocked("g", "c", queues),
                new StateChange.QueuesUnlocked("g", queues),
                new StateChange.Dropped(Optional.empty(), drops, List.of()),
                new StateChange.Dropped(Optional.empty(), List.of(), offsets));
    }
}
