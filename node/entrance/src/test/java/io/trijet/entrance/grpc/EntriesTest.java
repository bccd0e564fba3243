// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.grpc.wire.Code;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class EntriesTest {
    private static final List<Integer> ALL =
            IntStream.range(0, Entries.MAX_COUNT).boxed().toList();

    @Test
    void the_stack_does_not_grow_with_entries_that_are_answered_at_once() {
        var depths = new HashSet<Long>();
        var results = new ArrayList<Integer>();
        Entries.<Integer, Integer>process(
                ALL,
                (entry, result) -> {
                    depths.add(StackWalker.getInstance().walk(Stream::count));
                    result.accept(entry);
                },
                results::addAll);
        assertThat(results).isEqualTo(ALL);
        assertThat(depths).hasSize(1);
    }

    @Test
    void an_entry_begins_only_after_the_result_of_the_one_before() {
        var late = new ArrayDeque<Runnable>();
        var results = new ArrayList<Integer>();
        Entries.<Integer, Integer>process(
                ALL,
                (entry, result) -> {
                    assertThat(late).isEmpty();
                    if (entry % 3 == 0) late.add(() -> result.accept(entry));
                    else result.accept(entry);
                },
                results::addAll);
        while (!late.isEmpty()) late.remove().run();
        assertThat(results).isEqualTo(ALL);
    }

    @Test
    void a_call_with_one_entry_above_the_limit_is_rejected() {
        assertThat(Entries.fault(Entries.MAX_COUNT)).isEmpty();
        assertThat(Entries.fault(Entries.MAX_COUNT + 1).orElseThrow().getCode()).isEqualTo(Code.BAD_REQUEST);
    }
}
