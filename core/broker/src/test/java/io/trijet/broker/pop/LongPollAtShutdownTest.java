// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.pop;

import static io.trijet.broker.ConsumerWorld.MILLI;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.broker.ConsumerWorld;
import io.trijet.protocol.Fields;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.ResponseCode;
import io.trijet.replication.ReplicationMode;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A node responds to every long poll before it closes its connections. A Java client that has moved to another
/// connection after `GO_AWAY` does not notice that the old one closes, and would wait for its timeout of 25 or 30 s.
final class LongPollAtShutdownTest {
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void a_waiting_pull_gets_its_response_at_the_leader_and_at_followers(int number) {
        var world = ConsumerWorld.of(ReplicationMode.RAFT, 3);
        world.createTopic("T", 1);
        var node = world.node(number);
        var line = world.connect();
        world.heartbeat(node, line, "c1", "g", "T", "*");
        world.settle();
        int pull = world.post(node, line, RequestCode.PULL_MESSAGE, ConsumerWorld.pull("g", "T", 0, 0));
        world.world.runFor(10 * MILLI);
        assertThat(ConsumerWorld.answer(line, pull)).isEmpty();

        drain(world, node);

        assertThat(ConsumerWorld.answer(line, pull).orElseThrow().code()).isEqualTo(ResponseCode.PULL_NOT_FOUND);
    }

    @Test
    void a_waiting_pop_gets_its_response_where_no_other_node_takes_over() {
        var world = ConsumerWorld.single();
        world.createTopic("T", 1);
        var client = new PoppingClient(world, "g");
        client.configure("\"consumeEnable\":true");
        int pop = client.post(client.request("T").add("pollTime", 15_000));
        world.world.runFor(100 * MILLI);
        assertThat(ConsumerWorld.answer(client.line(), pop)).isEmpty();

        drain(world, world.leader());

        assertThat(ConsumerWorld.answer(client.line(), pop).orElseThrow().code())
                .isEqualTo(ResponseCode.GO_AWAY);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void a_waiting_pop_gets_its_response_at_the_leader_and_at_followers(int number) {
        var world = ConsumerWorld.of(ReplicationMode.RAFT, 3);
        world.createTopic("T", 1);
        var client = new PoppingClient(world, "g");
        client.configure("\"consumeEnable\":true");
        world.settle();
        var node = world.node(number);
        var line = world.connect();
        int pop = world.post(node, line, RequestCode.POP_MESSAGE, longPoll(client));
        world.world.runFor(100 * MILLI);
        assertThat(ConsumerWorld.answer(line, pop)).isEmpty();

        drain(world, node);

        assertThat(ConsumerWorld.answer(line, pop)).isPresent();
    }

    @Test
    void a_pop_that_is_still_storing_the_start_of_its_group_does_not_begin_to_wait() {
        var world = ConsumerWorld.single();
        world.createTopic("T", 1);
        var client = new PoppingClient(world, "g");
        client.configure("\"consumeEnable\":true");
        int pop = world.post(world.leader(), client.line(), RequestCode.POP_MESSAGE, longPoll(client));

        drain(world, world.leader());

        assertThat(ConsumerWorld.answer(client.line(), pop).orElseThrow().code())
                .isEqualTo(ResponseCode.GO_AWAY);
    }

    private static Fields longPoll(PoppingClient client) {
        return client.request("T").add("pollTime", 15_000).build();
    }

    private static void drain(ConsumerWorld world, ConsumerWorld.Node node) {
        var isDrained = new AtomicBoolean();
        node.broker().drain(() -> isDrained.set(true));
        for (int step = 0; step < 4000 && !isDrained.get(); step++) world.world.runFor(MILLI);
        assertThat(isDrained).isTrue();
    }
}
