// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.broker.ConsumerWorld;
import io.trijet.cluster.BrokerMetric;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.message.MessageId;
import io.trijet.replication.ReplicationMode;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// A tool asks a follower for a message by its id.
final class MessageByIdTest {
    private final ConsumerWorld world = ConsumerWorld.of(ReplicationMode.RAFT, 3);
    private final ConsumerWorld.Node follower = IntStream.range(0, 3)
            .mapToObj(world::node)
            .filter(node -> !node.leads())
            .findFirst()
            .orElseThrow();

    MessageByIdTest() {
        world.createTopic("T", 1);
    }

    /// Returns the physical offset as soon as the message is acknowledged.
    private long send() {
        var line = world.connect();
        int sent = world.postSend(world.leader(), line, "T", 0, "new", "");
        world.world.runUntil(() -> line.answer(sent).isPresent(), ConsumerWorld.SECOND);
        return MessageId.parse(
                        String.valueOf(line.answer(sent).orElseThrow().fields().get("msgId")))
                .physicalOffset();
    }

    private Frame view(long physicalOffset) {
        var fields = Fields.builder().add("offset", physicalOffset).build();
        return world.ask(follower, world.connect(), RequestCode.VIEW_MESSAGE_BY_ID, fields);
    }

    @Test
    void a_just_acknowledged_message_is_fetched_from_the_leader() {
        assertThat(ConsumerWorld.bodies(view(send()))).containsExactly("new");
        assertThat(follower.count(BrokerMetric.REQUESTS_FORWARDED)).isEqualTo(1);
    }

    @Test
    void a_follower_serves_a_replicated_message_from_its_own_log() {
        long physicalOffset = send();
        world.world.runFor(ConsumerWorld.SECOND);

        assertThat(ConsumerWorld.bodies(view(physicalOffset))).containsExactly("new");
        assertThat(follower.count(BrokerMetric.REQUESTS_FORWARDED)).isZero();
    }

    /// In virtual time, where each KiB that is read takes a millisecond.
    @Test
    void viewing_a_message_does_not_read_the_log_after_it() {
        long physicalOffset = send();
        for (int i = 0; i < 5; i++) world.send("T", 0, "x".repeat(40_000), "");
        world.world.runFor(ConsumerWorld.SECOND);
        follower.machine.disk().readTakes(ConsumerWorld.MILLI);
        long before = follower.machine.clock().nanos();

        // The second request waits for the reads of the first.
        view(physicalOffset);
        assertThat(ConsumerWorld.bodies(view(physicalOffset))).containsExactly("new");

        assertThat(follower.machine.clock().nanos() - before).isLessThan(100 * ConsumerWorld.MILLI);
    }

    @Test
    void viewing_a_message_beyond_the_leaders_log_is_an_error() {
        assertThat(view(send() + (1 << 20)).code()).isEqualTo(ResponseCode.SYSTEM_ERROR);
    }
}
