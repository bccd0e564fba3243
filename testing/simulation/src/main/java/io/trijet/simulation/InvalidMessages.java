// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.grpc.wire.Code;
import io.trijet.grpc.wire.Message;
import io.trijet.grpc.wire.SendMessageRequest;
import io.trijet.grpc.wire.SendMessageResponse;
import io.trijet.grpc.wire.SystemProperties;
import io.trijet.protocol.message.PropertyNames;
import io.trijet.session.call.RequestParser;
import io.trijet.session.call.Times;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;

/// Sends invalid version 5 messages, and checks that each is rejected with the expected status code.
record InvalidMessages(ScenarioCluster stage, GrpcClient producer) {
    private record Mistake(Code code, Consumer<Message.Builder> make) {}

    /// Sends one call with a valid message among invalid ones.
    void sendBeside(Message valid) {
        var mistakes = new ArrayList<>(mistakes());
        mistakes.add(new Mistake(Code.OK, message -> message.clear().mergeFrom(valid)));
        Collections.shuffle(mistakes, stage.chance);
        var request = SendMessageRequest.newBuilder();
        for (var mistake : mistakes)
            mistake.make.accept(request.addMessagesBuilder()
                    .mergeFrom(GrpcProducer.message(valid.getTopic().getName(), "invalid", _ -> {})));
        var answer = stage.call("a call has a result for each message", Code.MULTIPLE_RESULTS, producer, request);
        var entries = ((SendMessageResponse) answer.parts().getFirst()).getEntriesList();
        stage.expect(
                "each invalid message is rejected with its code",
                entries.stream().map(entry -> entry.getStatus().getCode()).toList(),
                mistakes.stream().map(Mistake::code).toList());
        sendTooManyFields(valid);
    }

    private List<Mistake> mistakes() {
        var nextYear = Times.point(
                ClientRequests.wallMillis(stage.world) + Duration.ofDays(365).toMillis());
        return List.of(
                new Mistake(Code.ILLEGAL_TOPIC, message -> message.setTopic(GrpcConsumer.named("two words"))),
                new Mistake(Code.TOPIC_NOT_FOUND, message -> message.setTopic(GrpcConsumer.named("missing"))),
                new Mistake(Code.MESSAGE_BODY_EMPTY, Message.Builder::clearBody),
                new Mistake(
                        Code.ILLEGAL_MESSAGE_PROPERTY_KEY,
                        message -> message.putUserProperties(PropertyNames.REAL_TOPIC, "other")),
                new Mistake(Code.ILLEGAL_MESSAGE_PROPERTY_KEY, message -> message.putUserProperties("", "value")),
                new Mistake(
                        Code.MESSAGE_PROPERTIES_TOO_LARGE,
                        message -> message.putUserProperties("long", "x".repeat(40_000))),
                inSystem(Code.ILLEGAL_MESSAGE_ID, SystemProperties.Builder::clearMessageId),
                inSystem(Code.ILLEGAL_MESSAGE_TAG, system -> system.setTag("a|b")),
                inSystem(Code.ILLEGAL_MESSAGE_KEY, system -> system.addKeys(" ")),
                inSystem(Code.ILLEGAL_MESSAGE_GROUP, system -> system.setMessageGroup("x".repeat(100))),
                inSystem(Code.UNSUPPORTED, system -> system.setLiteTopic("lite")),
                inSystem(Code.BAD_REQUEST, system -> system.setPriority(-1)),
                inSystem(Code.ILLEGAL_DELIVERY_TIME, system -> system.setDeliveryTimestamp(nextYear)));
    }

    private static Mistake inSystem(Code code, Consumer<SystemProperties.Builder> make) {
        return new Mistake(code, message -> make.accept(message.getSystemPropertiesBuilder()));
    }

    private void sendTooManyFields(Message valid) {
        var request = SendMessageRequest.newBuilder().addMessages(valid);
        request.getMessagesBuilder(0)
                .getSystemPropertiesBuilder()
                .addAllKeys(Collections.nCopies(RequestParser.MAX_FIELDS, "k"));
        stage.call("a request with too many fields is rejected", Code.BAD_REQUEST, producer, request);
    }
}
