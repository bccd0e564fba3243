// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.pop;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.broker.ConsumerWorld;
import io.trijet.protocol.Fields;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.message.ReceiptHandle;
import io.trijet.replication.ReplicationMode;
import io.trijet.shard.config.Limit;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Changes of invisible times at a leader whose limit of unacknowledged appends is reached.
final class BusyRenewalTest {
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void only_renewals_exceed_the_limit(boolean isRenewal) {
        var world = ConsumerWorld.of(ReplicationMode.RAFT, 3, limits -> limits.with(Limit.MAX_UNACKNOWLEDGED_COUNT, 1));
        world.createTopic("T", 1);
        world.settle();
        world.send("T", 0, "held");
        var leader = world.leader();
        var line = world.connect();
        var pop = fields().add("maxMsgNums", 1).build();
        var popped = world.ask(leader, line, RequestCode.POP_MESSAGE, pop);
        world.settle();

        var handle = new ReceiptHandle(0, ConsumerWorld.number(popped, "popTime"), 60_000, ConsumerWorld.SHARD, 0, 0);
        var change = fields().add("offset", 0).add("extraInfo", handle.write()).add("trijetSameHandle", isRenewal);

        world.postSend(leader, line, "T", 0, "unacknowledged", "");
        var response = world.ask(leader, line, RequestCode.CHANGE_MESSAGE_INVISIBLETIME, change.build());

        assertThat(response.code()).isEqualTo(isRenewal ? ResponseCode.SUCCESS : ResponseCode.SYSTEM_BUSY);
    }

    private static Fields.Builder fields() {
        return Fields.builder()
                .add("consumerGroup", "g")
                .add("topic", "T")
                .add("queueId", 0)
                .add("invisibleTime", 60_000);
    }
}
