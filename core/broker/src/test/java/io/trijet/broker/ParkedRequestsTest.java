// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.environment.Address;
import io.trijet.environment.Lane;
import io.trijet.protocol.Fields;
import io.trijet.protocol.FrameCodec;
import io.trijet.protocol.Limits;
import io.trijet.protocol.Push;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.Response;
import io.trijet.replication.ReplicationMode;
import io.trijet.shard.request.RemoteClientConnection;
import java.lang.foreign.MemorySegment;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ParkedRequestsTest {
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_forwarded_send_outlives_its_connection_only_if_it_is_one_way(boolean isOneWay) throws Exception {
        var cluster = new TestCluster(ReplicationMode.RAFT, 3);
        var node = cluster.node(1);
        cluster.start();
        cluster.node(0).kill();
        cluster.until(() -> node.shard().replication().leader().isEmpty());
        var parked = node.broker().parts().requests().parkingRoom().limit();
        var fields =
                Fields.of("a", "senders", "b", "jobs", "c", "TBW102", "d", "4", "e", "0", "f", "0", "g", "1", "h", "0");
        var bytes = FrameCodec.encodePush(new Push(RequestCode.SEND_MESSAGE_V2, isOneWay, fields, Response.NO_BODY), 0);
        var send = FrameCodec.decode(bytes, Limits.DEFAULT);

        node.machine.lane(TestCluster.SHARD).run(() -> node.broker().handle(send, new Ended(), 0));
        cluster.pass(Duration.ofMillis(100));
        assertThat(parked.count()).isEqualTo(isOneWay ? 1 : 0);

        cluster.pass(Duration.ofSeconds(3));
        assertThat(parked.count()).isZero();
    }

    /// The connection of a forwarded request for which no response is awaited.
    private static final class Ended implements RemoteClientConnection {
        @Override
        public Address remote() {
            return new Address("10.0.1.1", 1);
        }

        @Override
        public void push(MemorySegment bytes) {}

        @Override
        public void close(String why) {}

        @Override
        public void giveBack() {}

        @Override
        public void onUndelivered(Lane lane, Runnable task) {}

        @Override
        public void onClosed(Lane lane, Runnable whenClosed) {
            lane.post(whenClosed);
        }
    }
}
