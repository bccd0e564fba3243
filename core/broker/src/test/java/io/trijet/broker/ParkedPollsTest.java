// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.cluster.config.BrokerLimits;
import io.trijet.cluster.config.Limit;
import io.trijet.environment.Address;
import io.trijet.environment.Connection;
import io.trijet.environment.Lane;
import io.trijet.environment.MemoryBudget;
import io.trijet.environment.MemoryShare;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.FrameCodec;
import io.trijet.protocol.HeaderEncoding;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.message.MessageProperties;
import io.trijet.protocol.name.Language;
import io.trijet.replication.ReplicationMode;
import io.trijet.world.SimulatedLane;
import java.lang.foreign.MemorySegment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// As many pops as `max-parked` allows wait for a leader on one node.
final class ParkedPollsTest {
    private static final int MAX_PARKED = 1000;

    private final TestCluster cluster = new TestCluster(
            ReplicationMode.RAFT,
            3,
            settings -> settings.with(BrokerLimits.defaults().with(Limit.MAX_PARKED, MAX_PARKED)));
    private final TestCluster.Node node = cluster.node(1);
    private final Consumers consumers = new Consumers();
    private final SimulatedLane lane;
    private final MemoryBudget memory;

    ParkedPollsTest() {
        cluster.start();
        new TestClient(cluster, cluster.node(0)).sendMessage("T", "first");
        cluster.pass(Duration.ofSeconds(1));
        cluster.node(0).kill();
        cluster.until(() -> node.shard().replication().leader().isEmpty());
        lane = node.machine.lane(TestCluster.SHARD);
        memory = node.machine.environment().memory();
        for (int i = 0; i < MAX_PARKED; i++) pop();
    }

    /// The topic does not exist, so a leader responds at once.
    private void pop() {
        var fields = Fields.builder()
                .addAll(Fields.of("consumerGroup", "g", "topic", "none", "queueId", "0", "maxMsgNums", "1"))
                .add("invisibleTime", 60_000)
                .add("pollTime", 10_000)
                .build();
        var pop = new Frame(
                HeaderEncoding.ROCKETMQ,
                RequestCode.POP_MESSAGE,
                Language.JAVA,
                FrameCodec.VERSION,
                0,
                0,
                null,
                fields,
                TestClient.bytes(""));
        lane.run(() -> node.broker().handle(pop, consumers));
    }

    private void promote() {
        node.broker().promote(TestCluster.SHARD, true, _ -> {});
        cluster.until(() -> consumers.responseCount == MAX_PARKED);
    }

    @Test
    void at_the_limit_of_parked_polls_a_pop_closes_its_connection_but_a_send_waits() {
        pop();
        var producer = new TestClient(cluster, node);
        int send = producer.sendMessage("T", 0, "second", MessageProperties.NONE);
        cluster.pass(Duration.ofMillis(100));

        assertThat(consumers.closes).singleElement().asString().contains("max-parked = " + MAX_PARKED);
        assertThat(producer.isClosed).isFalse();
        promote();
        assertThat(TestClient.field(producer.await(send), "queueOffset")).isEqualTo("1");
    }

    @Test
    void parked_polls_count_in_the_memory_share_for_polls() {
        assertThat(memory.usedBytes(MemoryShare.POLLS)).isGreaterThan(500L * MAX_PARKED);
        promote();
        assertThat(memory.usedBytes(MemoryShare.POLLS)).isZero();
    }

    @Test
    void a_new_leader_serves_parked_polls_in_several_steps() {
        promote();
        assertThat(consumers.firstPassCount).isBetween(1, MAX_PARKED / 2);
    }

    private final class Consumers implements Connection {
        final List<String> closes = new ArrayList<>();
        int responseCount;
        int firstPassCount;

        @Override
        public void push(MemorySegment response) {
            if (responseCount++ == 0) lane.post(() -> firstPassCount = responseCount);
        }

        @Override
        public void close(String why) {
            closes.add(why);
        }

        @Override
        public Address remote() {
            return new Address("10.0.1.2", 20_000);
        }

        @Override
        public void onClosed(Lane on, Runnable whenClosed) {}
    }
}
