// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.pop;

import static io.trijet.broker.ConsumerWorld.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.broker.ConsumerWorld;
import io.trijet.protocol.Fields;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.message.ReceiptHandle;
import io.trijet.replication.ReplicationMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A leader that is cut off may have a successor, so it cannot know that a receipt handle is spent.
final class SpentHandleTest {
    @ParameterizedTest
    @CsvSource({"true, false", "true, true", "false, false", "false, true"})
    void only_a_leader_with_a_quorum_rejects_an_unknown_handle(boolean isAcknowledgement, boolean isCutOff) {
        var world = ConsumerWorld.of(ReplicationMode.RAFT, 3);
        world.createTopic("T", 1);
        world.send("T", 0, "unpopped");
        var leader = world.leader();
        if (isCutOff) world.network.isolate(leader.machine().id());
        var line = world.connect();
        var fields = Fields.builder()
                .add("consumerGroup", "g")
                .add("topic", "T")
                .add("queueId", 0)
                .add("offset", 0)
                .add("invisibleTime", 10_000)
                .add("extraInfo", new ReceiptHandle(0, 1, 10_000, ConsumerWorld.SHARD, 0, 0).write());
        int code = isAcknowledgement ? RequestCode.ACK_MESSAGE : RequestCode.CHANGE_MESSAGE_INVISIBLETIME;

        int request = world.post(leader, line, code, fields.build());
        world.world.runFor(5 * SECOND);

        var rejection = ConsumerWorld.answer(line, request).filter(answer -> answer.code() == ResponseCode.NO_MESSAGE);
        assertThat(rejection.isPresent()).isEqualTo(!isCutOff);
    }
}
