// SPDX-License-Identifier: Apache-2.0
package io.trijet.dispatch.forward;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.environment.Address;
import io.trijet.environment.NodeId;
import io.trijet.protocol.Fields;
import io.trijet.protocol.FrameCodec;
import io.trijet.protocol.Push;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.Response;
import io.trijet.shard.request.ArrivedRequest;
import io.trijet.world.SimulatedNetwork;
import io.trijet.world.SimulatedNode;
import io.trijet.world.World;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ServedRequestsTest {
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void an_offset_commit_stays_open_only_if_a_response_is_due(boolean isOneWay) {
        var fields = Fields.of("consumerGroup", "workers", "topic", "jobs", "queueId", "0", "commitOffset", "1");
        assertThat(isEndedAtOnce(RequestCode.UPDATE_CONSUMER_OFFSET, isOneWay, fields))
                .isEqualTo(isOneWay);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_send_stays_open_only_if_a_response_is_due(boolean isOneWay) {
        var fields =
                Fields.of("a", "senders", "b", "jobs", "c", "TBW102", "d", "4", "e", "0", "f", "0", "g", "1", "h", "0");
        assertThat(isEndedAtOnce(RequestCode.SEND_MESSAGE_V2, isOneWay, fields)).isEqualTo(isOneWay);
    }

    private static boolean isEndedAtOnce(int code, boolean isOneWay, Fields fields) {
        var world = new World(1);
        var node = new SimulatedNode(world, new SimulatedNetwork(world), new NodeId("n0"));
        var served = new ServedRequests(node.start(), node.lane("forward"));
        var handled = new ArrayList<ArrivedRequest>();
        var shard = (ShardEndpoint) Proxy.newProxyInstance(
                ShardEndpoint.class.getClassLoader(),
                new Class<?>[] {ShardEndpoint.class},
                (_, _, arguments) -> handled.add((ArrivedRequest) arguments[0]));
        var frame = FrameCodec.encodePush(new Push(code, isOneWay, fields, Response.NO_BODY), 0);
        var request = new ForwardedMessage.Request(1, 0, 0, 3000, new Address("10.0.1.1", 1), frame);

        node.lane("forward").run(() -> served.serve(new NodeId("n1"), request, List.of(shard)));

        return ((ForwardedConnection) handled.getFirst().connection()).isEnded();
    }
}
