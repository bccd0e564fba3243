// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.overload;

import io.trijet.harness.grpc.GrpcAccess;
import io.trijet.tools.exit.ExitCode;
import io.trijet.tools.exit.Failure;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import org.apache.rocketmq.client.exception.MQBrokerException;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.SendCallback;
import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.remoting.exception.RemotingException;

/// Channels that send through the official producers, with their default settings. The producers end with the process.
final class OfficialChannels {
    private static final int COLD_THREADS = 128;
    /// The number of sends per requested response in a closed-loop load of one-way sends. Without these occasional
    /// responses, the sender would get no backpressure. The value is prime, so that they come from every queue.
    private static final int CONFIRMED_EVERY = 61;

    private final GeneratorPlan plan;
    private final byte[] blank;

    OfficialChannels(GeneratorPlan plan) {
        this.plan = plan;
        this.blank = NumberedBody.blank(plan.bodyBytes());
    }

    /// Starts a remoting producer that shares no connection with another producer.
    static DefaultMQProducer producer(String nameServers, String topic) throws Failure {
        var producer = new DefaultMQProducer(topic);
        producer.setNamesrvAddr(nameServers);
        // Otherwise the threads' first sends would fetch the route one after another, using up their timeouts.
        producer.setTopics(List.of(topic));
        producer.setInstanceName(UUID.randomUUID().toString());
        try {
            producer.start();
            producer.fetchPublishMessageQueues(topic);
            return producer;
        } catch (MQClientException e) {
            producer.shutdown();
            throw new Failure(ExitCode.UNREACHABLE, "a producer failed to start: " + e.getMessage(), "try again", e);
        }
    }

    static SendEnd sendAndWait(DefaultMQProducer producer, Message message) throws InterruptedException {
        try {
            return SendEnd.of(producer.send(message));
        } catch (MQClientException | RemotingException | MQBrokerException | RuntimeException e) {
            return SendEnd.of(e);
        }
    }

    /// Returns one channel source per thread, all sharing one synchronous producer.
    List<SendChannel.Source> synchronous() throws Failure {
        var producer = producer(plan.nameServers(), GeneratorPlan.TOPIC);
        return Collections.nCopies(
                COLD_THREADS,
                round -> (number, start) -> round.ended(number, sendAndWait(producer, message(round, number)), start));
    }

    SendChannel.Source asynchronous() throws Failure {
        var producer = producer(plan.nameServers(), GeneratorPlan.TOPIC);
        return round ->
                (number, start) -> sendAsync(producer, message(round, number), end -> round.ended(number, end, start));
    }

    /// Returns a factory for channels that send one-way messages. Under closed-loop load, an occasional send
    /// requests a response, so that the sender cannot outrun the broker.
    SendChannel.Source oneWay() throws Failure {
        var producer = producer(plan.nameServers(), GeneratorPlan.TOPIC);
        return round -> {
            var unconfirmed = new Semaphore(Math.max(1, plan.window() / plan.connections() / CONFIRMED_EVERY));
            return (number, start) -> {
                var message = message(round, number);
                if (round.offer().isClosedLoop() && number / plan.connections() % CONFIRMED_EVERY == 0) {
                    unconfirmed.acquire();
                    sendAsync(producer, message, end -> {
                        round.ended(number, end, start);
                        unconfirmed.release();
                    });
                } else round.ended(number, sendOneWay(producer, message), start);
            };
        };
    }

    SendChannel.Source grpc() throws Failure {
        var producer = plan.grpc().producer(GeneratorPlan.TOPIC);
        return round -> (number, start) -> {
            var message = GrpcAccess.SDK
                    .newMessageBuilder()
                    .setTopic(GeneratorPlan.TOPIC)
                    .setBody(body(round, number))
                    .build();
            var _ = producer.sendAsync(message)
                    .whenComplete((_, thrown) ->
                            round.ended(number, thrown == null ? SendEnd.ACKNOWLEDGED : SendEnd.of(thrown), start));
        };
    }

    private static SendEnd sendOneWay(DefaultMQProducer producer, Message message) throws InterruptedException {
        try {
            producer.sendOneway(message);
            return SendEnd.ONE_WAY;
        } catch (MQClientException | RemotingException | RuntimeException e) {
            return SendEnd.of(e);
        }
    }

    private static void sendAsync(DefaultMQProducer producer, Message message, Consumer<SendEnd> listener)
            throws InterruptedException {
        try {
            producer.send(message, new Callback(listener));
        } catch (MQClientException | RemotingException | RuntimeException e) {
            listener.accept(SendEnd.of(e));
        }
    }

    private record Callback(Consumer<SendEnd> listener) implements SendCallback {
        @Override
        public void onSuccess(SendResult result) {
            listener.accept(SendEnd.of(result));
        }

        @Override
        public void onException(Throwable thrown) {
            listener.accept(SendEnd.of(thrown));
        }
    }

    private Message message(OfferRound round, int number) {
        return new Message(GeneratorPlan.TOPIC, body(round, number));
    }

    private byte[] body(OfferRound round, int number) {
        return NumberedBody.mark(blank.clone(), round.offer().id(), number);
    }
}
