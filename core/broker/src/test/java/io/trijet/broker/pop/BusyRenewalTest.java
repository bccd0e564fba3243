// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.pop;

import static io.trijet.broker.ConsumerWorld.MILLI;
import static io.trijet.broker.ConsumerWorld.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.broker.ConsumerWorld;
import io.trijet.environment.MemoryShare;
import io.trijet.protocol.Fields;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.message.ReceiptHandle;
import io.trijet.replication.ReplicationMode;
import io.trijet.shard.config.Limit;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Acknowledgements and changes of invisible times at a leader that has too many unacknowledged appends.
final class BusyRenewalTest {
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void only_renewals_exceed_the_limit(boolean isRenewal) {
        var world = ConsumerWorld.of(ReplicationMode.RAFT, 3, limits -> limits.with(Limit.MAX_UNACKNOWLEDGED_COUNT, 1));
        var change = popOne(world).add("trijetSameHandle", isRenewal).build();
        var line = world.connect();

        world.postSend(world.leader(), line, "T", 0, "unacknowledged", "");
        var response = world.ask(world.leader(), line, RequestCode.CHANGE_MESSAGE_INVISIBLETIME, change);

        assertThat(response.code()).isEqualTo(isRenewal ? ResponseCode.SUCCESS : ResponseCode.SYSTEM_BUSY);
    }

    /// A follower gives up each round of requests before the next, so its limits do not protect the leader.
    @ParameterizedTest
    @ValueSource(ints = {RequestCode.CHANGE_MESSAGE_INVISIBLETIME, RequestCode.ACK_MESSAGE})
    void forwarded_requests_stay_within_the_memory_budget_while_commits_stall(int code) {
        var world = ConsumerWorld.of(ReplicationMode.RAFT, 3);
        var request = popOne(world).add("trijetSameHandle", true).build();
        var leader = world.leader();
        var followers = IntStream.range(0, 3)
                .mapToObj(world::node)
                .filter(node -> !node.leads())
                .toList();
        var memory = leader.broker().parts().environment().memory();
        long limit = memory.limitBytes(MemoryShare.REQUESTS);
        var others = memory.open(MemoryShare.REQUESTS);
        others.set(limit - (1 << 20));

        followers.forEach(node -> node.machine.disk().fsyncTakes(40 * SECOND, 40 * SECOND));
        for (int round = 0; round < 10; round++) {
            var line = world.connect();
            for (int i = 0; i < 500; i++) world.post(followers.getFirst(), line, code, request);
            world.world.runFor(3 * SECOND);
        }

        assertThat(memory.usedBytes(MemoryShare.REQUESTS)).isBetween(limit, limit + 4096);
        assertThat(world.ask(followers.getFirst(), world.connect(), code, request)
                        .code())
                .isEqualTo(ResponseCode.SYSTEM_BUSY);

        followers.forEach(node -> node.machine.disk().fsyncTakes(MILLI, MILLI));
        world.world.runFor(60 * SECOND);
        assertThat(memory.usedBytes(MemoryShare.REQUESTS)).isEqualTo(others.heldBytes());
        assertThat(world.ask(followers.getFirst(), world.connect(), code, request)
                        .code())
                .isEqualTo(ResponseCode.SUCCESS);
    }

    /// Sends and pops a message, and returns the fields of a request about it.
    private static Fields.Builder popOne(ConsumerWorld world) {
        world.createTopic("T", 1);
        world.settle();
        world.send("T", 0, "held");
        var pop = fields().add("maxMsgNums", 1).build();
        var popped = world.ask(world.leader(), world.connect(), RequestCode.POP_MESSAGE, pop);
        world.settle();

        var handle = new ReceiptHandle(0, ConsumerWorld.number(popped, "popTime"), 60_000, ConsumerWorld.SHARD, 0, 0);
        return fields().add("offset", 0).add("extraInfo", handle.write());
    }

    private static Fields.Builder fields() {
        return Fields.builder()
                .add("consumerGroup", "g")
                .add("topic", "T")
                .add("queueId", 0)
                .add("invisibleTime", 60_000);
    }
}
