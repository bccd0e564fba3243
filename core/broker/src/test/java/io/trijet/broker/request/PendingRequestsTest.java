// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.environment.Address;
import io.trijet.environment.Lane;
import io.trijet.environment.NodeId;
import io.trijet.protocol.Fields;
import io.trijet.protocol.FrameCodec;
import io.trijet.protocol.Limits;
import io.trijet.protocol.Push;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.Response;
import io.trijet.shard.request.PendingRequestLimit;
import io.trijet.shard.request.RemoteClientConnection;
import io.trijet.shard.request.RequestFrames;
import io.trijet.shard.request.RequestRoom;
import io.trijet.world.SimulatedNetwork;
import io.trijet.world.SimulatedNode;
import io.trijet.world.World;
import java.lang.foreign.MemorySegment;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class PendingRequestsTest {
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_forwarded_send_outlives_its_connection_only_if_it_is_one_way(boolean isOneWay) throws Exception {
        var world = new World(1);
        var node = new SimulatedNode(world, new SimulatedNetwork(world), new NodeId("n0"));
        var environment = node.start();
        var lane = node.lane("shard");
        var room = new RequestRoom(new PendingRequestLimit("parked", 1, 1024), environment.memory());
        var pending = new PendingRequests(room, lane, environment.clock());
        var fields =
                Fields.of("a", "senders", "b", "jobs", "c", "TBW102", "d", "4", "e", "0", "f", "0", "g", "1", "h", "0");
        var bytes = FrameCodec.encodePush(new Push(RequestCode.SEND_MESSAGE_V2, isOneWay, fields, Response.NO_BODY), 0);
        var send = new RequestFrames(environment)
                .read(FrameCodec.decode(bytes, Limits.DEFAULT), new Ended())
                .orElseThrow();

        lane.run(() -> pending.park(send, environment.clock().nanos() + 2_000_000_000L));

        world.runFor(1_000_000_000L);
        assertThat(pending.count()).isEqualTo(isOneWay ? 1 : 0);
        world.runFor(2_000_000_000L);
        assertThat(room.limit().count()).isZero();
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
