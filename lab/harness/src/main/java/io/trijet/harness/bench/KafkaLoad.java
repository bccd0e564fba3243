// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.bench;

import io.trijet.harness.peer.KafkaClient;
import io.trijet.harness.peer.KafkaCluster;
import io.trijet.tools.exit.ExitCode;
import io.trijet.tools.exit.Failure;
import io.trijet.tools.wire.AckStatus;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;

/// Kafka's official producer: either shared by threads that each wait for the responses to one message or to a whole
/// batch, or with a window of asynchronous sends of single messages. The producer does its own batching.
record KafkaLoad(KafkaClient producer, boolean isAsync) implements Load {
    /// A partition's number identifies it within its topic, so partitions need no broker name.
    static final String NO_BROKER_NAME = "";

    /// Opens a producer, and waits until the brokers have created the topic.
    static KafkaLoad start(KafkaCluster cluster, Path jars, String topic, int partitions) throws Failure {
        var client = KafkaClient.open(jars, cluster.addresses());
        try {
            int made = client.partitions(topic);
            if (made != partitions)
                throw new Failure(ExitCode.INTERNAL, "topic " + topic + " has " + made + " partitions", "");
            return new KafkaLoad(client, false);
        } catch (Failure e) {
            client.close();
            cluster.requireAlive();
            throw e;
        }
    }

    /// Returns a load that sends asynchronously through the same producer.
    Load asynchronous() {
        return new KafkaLoad(producer, true);
    }

    @Override
    public void run(LoadPlan plan, Tally tally) throws InterruptedException {
        var body = new byte[plan.bodyBytes()];
        new Random().nextBytes(body);
        if (isAsync) sendAsync(plan, tally, body);
        else send(plan, tally, body);
    }

    private void sendAsync(LoadPlan plan, Tally tally, byte[] body) throws InterruptedException {
        assert plan.batch() == 1 : plan;
        LoadThreads.sendAllAsync(
                plan,
                (topic, _, start, done) -> producer.send(topic, body, error -> {
                    error.ifPresent(cause -> tally.error(cause.toString()));
                    tally.add(
                            error.isEmpty() ? AckStatus.ACKNOWLEDGED : AckStatus.UNKNOWN, 1, System.nanoTime() - start);
                    done.run();
                }));
    }

    private void send(LoadPlan plan, Tally tally, byte[] body) throws InterruptedException {
        LoadThreads.sendAll(plan, (topic, count, start) -> {
            var answers = new ArrayList<Future<?>>(count);
            for (int i = 0; i < count; i++) answers.add(producer.send(topic, body));
            int acknowledged = acknowledged(answers, tally);
            long nanos = System.nanoTime() - start;
            if (acknowledged > 0) tally.add(AckStatus.ACKNOWLEDGED, acknowledged, nanos);
            // The producer has exhausted its retries, but a broker may have stored the messages.
            if (acknowledged < count) tally.add(AckStatus.UNKNOWN, count - acknowledged, nanos);
        });
    }

    private int acknowledged(List<Future<?>> answers, Tally tally) throws InterruptedException {
        int acknowledged = 0;
        for (var answer : answers) {
            try {
                var metadata = answer.get();
                acknowledged++;
                if (tally.tracksDeliveries())
                    producer.locate(
                            metadata, (partition, offset) -> tally.recordOffsets(NO_BROKER_NAME, partition, offset, 1));
            } catch (ExecutionException e) {
                tally.error(String.valueOf(e.getCause()));
            }
        }
        return acknowledged;
    }

    @Override
    public void close() {
        producer.close();
    }
}
