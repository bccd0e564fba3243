// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.broker.ConsumerWorld;
import io.trijet.cluster.config.Limit;
import io.trijet.protocol.Fields;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.ResponseCode;
import io.trijet.replication.ReplicationMode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Offset resets that the leader rejects: at `max-unacknowledged-count`, or for a queue that is not readable.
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

    @Test
    void a_reset_of_a_queue_that_is_only_writable_is_rejected() {
        var topic = Fields.of("topic", "W", "readQueueNums", "1", "writeQueueNums", "2", "perm", "6");
        assertThat(world.ask(world.leader(), consumer, RequestCode.UPDATE_AND_CREATE_TOPIC, topic)
                        .code())
                .isZero();

        var reset = Fields.of("topic", "W", "group", group, "timestamp", "0", "queueId", "1", "offset", "0");
        var answer = world.ask(world.leader(), consumer, RequestCode.INVOKE_BROKER_TO_RESET_OFFSET, reset);

        assertThat(answer.code()).isEqualTo(ResponseCode.INVALID_PARAMETER);
        assertThat(answer.remark()).contains("readQueueNums");
    }
}
