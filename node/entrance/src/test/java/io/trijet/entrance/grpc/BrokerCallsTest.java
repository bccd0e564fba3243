// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Context;
import io.netty.util.concurrent.GlobalEventExecutor;
import io.netty.util.concurrent.ImmediateEventExecutor;
import io.trijet.environment.Address;
import io.trijet.grpc.wire.Code;
import io.trijet.grpc.wire.ForwardMessageToDeadLetterQueueRequest;
import io.trijet.grpc.wire.ForwardMessageToDeadLetterQueueResponse;
import io.trijet.grpc.wire.RecallMessageRequest;
import io.trijet.grpc.wire.RecallMessageResponse;
import io.trijet.grpc.wire.Resource;
import io.trijet.protocol.Fields;
import io.trijet.protocol.FrameCodec;
import io.trijet.protocol.Limits;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.message.RecallHandle;
import io.trijet.protocol.name.Language;
import io.trijet.shard.state.Catalog;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;

/// What gRPC clients are told of the answers of a broker with three broker names.
final class BrokerCallsTest {
    private static final Response DONE = Response.ok();
    private static final Response NONE = Response.refuse(ResponseCode.ILLEGAL_OPERATION, "no such message");
    private static final Response NO_LEADER = Response.refuse(ResponseCode.SERVICE_NOT_AVAILABLE, "no leader");

    private final List<Integer> asked = new ArrayList<>();
    private final List<Fields> fields = new ArrayList<>();

    private BrokerCalls answering(IntFunction<Response> answers) {
        RequestTaker broker = (frame, connection, shard) -> {
            asked.add(shard);
            fields.add(frame.fields());
            connection.push(FrameCodec.encodeResponse(frame, answers.apply(shard)));
        };
        return new BrokerCalls(
                broker,
                (frame, _) -> frame,
                () -> List.of("broker-a", "broker-b", "broker-c"),
                Limits.DEFAULT,
                ImmediateEventExecutor.INSTANCE);
    }

    /// It gives up before anything can be asked a second time.
    private static Caller impatient() {
        try (var timer = Executors.newSingleThreadScheduledExecutor()) {
            var context = Context.ROOT.withDeadlineAfter(-1, TimeUnit.SECONDS, timer);
            return new Caller("c", Language.JAVA, new Address("10.0.0.9", 1), context, false, Optional.empty());
        }
    }

    private RecallMessageResponse recall(Map<Integer, Response> answers) {
        var handle = new RecallHandle("T", "broker-b", 1_000, "0A0B").encode();
        var request = RecallMessageRequest.newBuilder()
                .setTopic(Resource.newBuilder().setName("T"))
                .setRecallHandle(handle)
                .build();
        var replies = new ArrayList<RecallMessageResponse>();
        new Recalling(answering(answers::get)).recall(request, impatient(), replies::add);
        assertThat(replies).hasSize(1);
        return replies.getFirst();
    }

    @Test
    void a_recall_takes_back_copies_that_other_broker_names_have() {
        var reply = recall(Map.of(0, DONE, 1, DONE, 2, NONE));
        assertThat(reply.getStatus().getCode()).isEqualTo(Code.OK);
        assertThat(reply.getMessageId()).isEqualTo("0A0B");
        assertThat(asked).containsExactly(1, 0, 2);
    }

    @Test
    void a_recall_is_not_confirmed_while_a_copy_may_be_delivered() {
        assertThat(recall(Map.of(0, NO_LEADER, 1, DONE, 2, NONE)).getStatus().getCode())
                .isNotEqualTo(Code.OK);
        assertThat(recall(Map.of(0, DONE, 1, NONE, 2, DONE)).getStatus().getCode())
                .isEqualTo(Code.BAD_REQUEST);
    }

    /// Else those that a slow node gives back several times would end among the dead letters, unseen.
    @Test
    void messages_that_did_not_reach_their_consumer_are_given_back_untried() {
        var calls = answering(_ -> DONE);
        var sessions = new Sessions(
                calls, Limits.DEFAULT, new SettingsRules(1), BrokerCallsTest::unneeded, GlobalEventExecutor.INSTANCE);
        sessions.renewals().release(impatient(), new Held("g", "T", new Handle(1, 60_000, "broker-a", 0, 5, 100)));
        assertThat(fields).hasSize(1);
        assertThat(fields.getFirst().get("suspend")).isEqualTo("true");
        assertThat(fields.getFirst().get("invisibleTime")).isEqualTo("1000");
    }

    /// The client asks until it hears yes, and what it reads in order waits for that.
    @Test
    void a_message_that_another_consumer_got_is_given_up_without_a_copy_among_the_dead_letters() {
        var calls = answering(_ -> Response.refuse(ResponseCode.NO_MESSAGE, "the receipt handle is spent"));
        var sessions = new Sessions(
                calls, Limits.DEFAULT, new SettingsRules(1), BrokerCallsTest::unneeded, GlobalEventExecutor.INSTANCE);
        var request = ForwardMessageToDeadLetterQueueRequest.newBuilder()
                .setGroup(Resource.newBuilder().setName("g"))
                .setTopic(Resource.newBuilder().setName("T"))
                .setReceiptHandle(new Handle(1, 60_000, "broker-a", 0, 5, 100).write())
                .build();
        var replies = new ArrayList<ForwardMessageToDeadLetterQueueResponse>();
        new Consuming(calls, sessions).bury(request, impatient(), replies::add);
        assertThat(replies).hasSize(1);
        assertThat(replies.getFirst().getStatus().getCode()).isEqualTo(Code.OK);
        assertThat(fields).as("only its time was asked for").hasSize(1);
        assertThat(fields.getFirst().get("invisibleTime")).isNotNull();
    }

    private static Catalog unneeded() {
        throw new AssertionError("nobody asks for topics and groups");
    }

    @Test
    void a_topic_is_not_called_missing_while_nobody_tells_its_queues() {
        var found = new ArrayList<Routes.Found>();
        var routes = new Routes(
                answering(_ -> NO_LEADER), new TopicTypes(BrokerCallsTest::unneeded), List::of, System::nanoTime);
        routes.queuesOf("T", impatient(), found::add);
        assertThat(found).hasSize(1);
        assertThat(found.getFirst().queues()).isEmpty();
        assertThat(found.getFirst().status().getCode()).isNotIn(Code.OK, Code.TOPIC_NOT_FOUND);
    }
}
