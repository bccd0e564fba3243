// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation.checker;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class MirrorKeepsAllTest {
    private static final String ORDER = "a mirror keeps the order of a queue";

    private final MirrorHistory history = new MirrorHistory();

    @Test
    void copies_may_change_queues_only_if_their_mirror_could_not_store_its_mapping() {
        var copies = List.of(stored(0, 0, "first"), stored(1, 0, "second"));

        history.mappingRejected("B");
        assertThat(failedChecks(copies)).containsExactly(ORDER);
        history.mappingRejected("A");
        assertThat(failedChecks(copies)).isEmpty();
    }

    @Test
    void copies_in_one_queue_keep_their_order_without_a_stored_mapping() {
        var copies = List.of(stored(0, 0, "second"), stored(0, 1, "first"));

        history.mappingRejected("A");
        assertThat(failedChecks(copies)).containsExactly(ORDER);
    }

    @Test
    void a_message_waits_until_its_earliest_copy_in_any_queue() {
        var queue = new QueueId("broker-a", "orders", 0);
        var late = new MirrorHistory.Stored(queue, 0, "first", "first", 9_000);
        history.add(new MirrorHistory.Sent("A", "first", 0));
        history.add(new MirrorHistory.Reported("A", queue, 1_000, 1_000, 0, 0));

        assertThat(failedChecks(List.of(late, stored(0, 1, "second"))))
                .containsExactly("a mirror's lag is never below the true one");
        assertThat(failedChecks(List.of(late, stored(0, 1, "second"), stored(1, 0, "first"))))
                .isEmpty();
    }

    private List<String> failedChecks(List<MirrorHistory.Stored> copies) {
        var originals = List.of(stored(0, 0, "first"), stored(0, 1, "second"));
        for (var original : originals) history.sending("A", original.id());
        var failed = new ArrayList<String>();
        new MirrorKeepsAll("A", history, violation -> failed.add(violation.check())).check(originals, copies);
        return failed;
    }

    private static MirrorHistory.Stored stored(int queue, long offset, String id) {
        return new MirrorHistory.Stored(new QueueId("broker-a", "orders", queue), offset, id, id, 0);
    }
}
