// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.Context;
import io.trijet.entrance.grpc.BrokerCalls.Question;
import io.trijet.environment.Address;
import io.trijet.grpc.wire.Code;
import io.trijet.grpc.wire.Message;
import io.trijet.grpc.wire.Resource;
import io.trijet.grpc.wire.SendMessageRequest;
import io.trijet.grpc.wire.SendMessageResponse;
import io.trijet.grpc.wire.SystemProperties;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.Limits;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.Response;
import io.trijet.protocol.name.Language;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// The queues in which a node stores the message groups of version 5 producers.
final class MessageGroupsTest {
    private static final int GROUPS = 60;

    private final Caller caller =
            new Caller("producer", Language.JAVA, new Address("10.0.1.1", 1), Context.ROOT, false, Optional.empty());
    private final List<Integer> queueIds = new ArrayList<>();
    private final SimulatedGrpcCluster cluster;
    private final BrokerCalls calls;
    private final Producing producing;

    MessageGroupsTest() throws IOException {
        cluster = new SimulatedGrpcCluster();
        var broker = cluster.port(1).broker();
        RequestTaker requests = (frame, connection, shard) -> {
            if (frame.code() == RequestCode.SEND_MESSAGE_V2)
                queueIds.add(Integer.valueOf(frame.fields().get("e")));
            broker.handle(frame, connection, shard);
        };
        calls = new BrokerCalls(
                requests, broker.access()::signed, broker.config()::shards, Limits.DEFAULT, cluster.timer());
        var types = new TopicTypes(broker::catalog);
        var routes = new Routes(calls, types, List::of, () -> cluster.now().toNanos());
        producing = new Producing(
                calls,
                routes,
                types,
                new MessageRules(Limits.DEFAULT, broker.config().settings()::delays));
    }

    private void resize(int queues) {
        var topic = Fields.builder()
                .add("topic", "orders")
                .add("readQueueNums", queues)
                .add("writeQueueNums", queues)
                .add("perm", 6)
                .add("attributes", "+message.type=FIFO");
        var request = new Question(RequestCode.UPDATE_AND_CREATE_TOPIC, topic.build(), Response.NO_BODY);
        Optional<Frame> answer = cluster.call(reply -> calls.askCluster(caller, request, reply));
        assertThat(answer.orElseThrow().code()).isZero();
        cluster.pass(Duration.ofSeconds(3));
    }

    private List<Integer> sendToEachGroup() {
        queueIds.clear();
        for (int group = 0; group < GROUPS; group++) {
            var message = Message.newBuilder()
                    .setTopic(Resource.newBuilder().setName("orders"))
                    .setBody(ByteString.copyFromUtf8("body"))
                    .setSystemProperties(
                            SystemProperties.newBuilder().setMessageId("m").setMessageGroup("order-" + group));
            var request = SendMessageRequest.newBuilder().addMessages(message).build();
            SendMessageResponse response = cluster.call(reply -> producing.send(request, caller, reply));
            assertThat(response.getStatus().getCode()).isEqualTo(Code.OK);
        }
        return List.copyOf(queueIds);
    }

    @Test
    void groups_follow_the_modulo_at_first_and_later_move_only_to_a_new_queue() {
        resize(8);
        var before = sendToEachGroup();
        assertThat(before)
                .isEqualTo(IntStream.range(0, GROUPS)
                        .mapToObj(group -> Math.floorMod(("order-" + group).hashCode(), 8))
                        .toList());

        resize(9);
        var after = sendToEachGroup();
        var moved = IntStream.range(0, GROUPS).filter(group -> !after.get(group).equals(before.get(group)));
        assertThat(moved.map(after::get)).containsOnly(8);
    }
}
