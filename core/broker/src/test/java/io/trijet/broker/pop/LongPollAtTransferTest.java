// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.pop;

import static io.trijet.broker.ConsumerWorld.MILLI;
import static io.trijet.broker.ConsumerWorld.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.broker.ConsumerWorld;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.ResponseCode;
import io.trijet.replication.ReplicationMode;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A long poll follows a leadership transfer, however long it has waited. Closing its connection would also fail the
/// client's sends on that connection.
final class LongPollAtTransferTest {
    @ParameterizedTest
    @CsvSource({"true, 100", "true, 1400", "true, 10000", "false, 100", "false, 1400"})
    void a_waiting_pop_gets_its_response_from_the_next_leader(boolean isAtLeader, long waitedMillis) {
        var world = ConsumerWorld.of(ReplicationMode.RAFT, 3);
        world.createTopic("T", 1);
        var client = new PoppingClient(world, "g");
        client.configure("\"consumeEnable\":true");
        world.settle();
        var leader = world.leader();
        var followers = IntStream.range(0, 3)
                .mapToObj(world::node)
                .filter(node -> node != leader)
                .toList();
        var line = world.connect();
        var longPoll = client.request("T").add("pollTime", 15_000).build();
        int pop = world.post(isAtLeader ? leader : followers.getFirst(), line, RequestCode.POP_MESSAGE, longPoll);
        world.world.runFor(waitedMillis * MILLI);
        assertThat(ConsumerWorld.answer(line, pop)).isEmpty();

        leader.broker()
                .transfer(ConsumerWorld.SHARD, followers.getLast().machine().id(), _ -> {});
        world.world.runFor(3 * SECOND);

        assertThat(followers.getLast().leads()).isTrue();
        assertThat(ConsumerWorld.answer(line, pop))
                .hasValueSatisfying(answer -> assertThat(answer.code()).isEqualTo(ResponseCode.POLLING_TIMEOUT));
    }
}
