// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.broker.ConsumerWorld;
import io.trijet.cluster.config.Limit;
import io.trijet.protocol.ResponseCode;
import io.trijet.replication.ReplicationMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// An operator repeats an offset reset while the leader is at `max-unacknowledged-count`.
final class RejectedResetsTest extends ResetWorld {
    private static final int MAX_UNACKNOWLEDGED = 4;

    RejectedResetsTest() {
        super(ConsumerWorld.of(
                ReplicationMode.RAFT, 3, limits -> limits.with(Limit.MAX_UNACKNOWLEDGED_COUNT, MAX_UNACKNOWLEDGED)));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_rejected_reset_does_not_let_an_old_commit_undo_the_previous_one(boolean isRepeated) {
        reset(3);
        var next = world.connect();
        pull(next, query(next));
        commit(next, 4);

        for (int i = 0; i < MAX_UNACKNOWLEDGED; i++) world.postSend(world.leader(), world.connect(), "T", 0, "new", "");
        if (isRepeated) assertThat(tryReset(3).code()).isEqualTo(ResponseCode.SYSTEM_BUSY);
        world.settle();

        commit(consumer, 9);
        assertThat(committed()).isEqualTo(4);
    }
}
