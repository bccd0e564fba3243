// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.trijet.environment.Address;
import io.trijet.environment.Environment;
import io.trijet.environment.Lane;
import io.trijet.environment.Network;
import io.trijet.environment.NodeId;
import io.trijet.protocol.Fields;
import io.trijet.protocol.RequestCode;
import io.trijet.replication.ReplicationMode;
import io.trijet.replication.mode.ReplicationFactory;
import java.lang.foreign.MemorySegment;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

/// A node starts with a wrong wall clock and is elected before the others have told it theirs.
final class LeaderClockTest {
    private static final long HOUR_MILLIS = Duration.ofHours(1).toMillis();

    private final TestCluster cluster = new TestCluster(ReplicationMode.RAFT, 3);
    private final TestCluster.Node wrong = cluster.node(0);
    private boolean areClocksLost = true;

    private record Losing(Network network, BooleanSupplier areClocksLost) implements Network {
        @Override
        public void send(NodeId to, String channel, MemorySegment head, MemorySegment body) {
            if (!channel.equals("wall clocks") || !areClocksLost.getAsBoolean()) network.send(to, channel, head, body);
        }

        @Override
        public void onReceive(String channel, Lane lane, Receiver receiver) {
            network.onReceive(channel, lane, receiver);
        }

        @Override
        public long queuedBytes(NodeId to) {
            return network.queuedBytes(to);
        }

        @Override
        public void admit(NodeId member, Address address) {
            network.admit(member, address);
        }

        @Override
        public void dismiss(NodeId member) {
            network.dismiss(member);
        }
    }

    private void elect() {
        cluster.opener = ReplicationFactory::open;
        wrong.machine.clock().setWall(HOUR_MILLIS);
        wrong.surroundings = usual -> new Environment(
                usual.clock(),
                usual.lanes(),
                usual.disk(),
                new Losing(usual.network(), () -> areClocksLost),
                usual.randomness(),
                usual.meter(),
                usual.objects());
        cluster.nodes.forEach(TestCluster.Node::start);
        cluster.until(() -> wrong.leads(0));
    }

    private TestClient sendOne() {
        cluster.until(() -> wrong.view().serving());
        var client = new TestClient(cluster, wrong);
        assertThat(client.sendMessage("T", "m").code()).isZero();
        return client;
    }

    @Test
    void it_dates_no_message_by_that_clock() {
        elect();
        areClocksLost = false;
        var stored = sendOne().ask(RequestCode.GET_EARLIEST_MSG_STORETIME, Fields.of("topic", "T", "queueId", "0"));
        assertThat(Long.valueOf(stored.fields().get("timestamp")))
                .isCloseTo(cluster.node(1).machine.clock().wallMillis(), within(1_000L));
    }

    /// As among nodes of version 0.1.0.
    @Test
    void it_serves_all_the_same_if_nobody_tells() {
        elect();
        assertThat(wrong.view().serving()).isFalse();
        sendOne();
    }
}
