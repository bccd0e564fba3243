// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.bench;

import io.trijet.tools.exit.ExitCode;
import io.trijet.tools.exit.Failure;
import io.trijet.tools.wire.AckStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.SendCallback;
import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.common.message.Message;

/// The official client with its default settings: either threads that send synchronously, or one thread with a window
/// of asynchronous sends.
record OfficialLoad(DefaultMQProducer producer, boolean isAsync) implements Load {
    static OfficialLoad start(BenchTarget target, boolean isAsync) throws Failure {
        var producer = new DefaultMQProducer("trijet-bench", target.user().hook());
        producer.setNamesrvAddr(target.nameServers());
        try {
            producer.start();
        } catch (MQClientException e) {
            throw new Failure(
                    ExitCode.UNREACHABLE, "the client failed to start: " + e.getMessage(), "check --namesrv", e);
        }
        loadClasses(producer);
        return new OfficialLoad(producer, isAsync);
    }

    /// Sends a first request, so that the client loads its network and JSON classes. On a busy machine, loading
    /// them could otherwise use up the timeout of the first sends.
    private static void loadClasses(DefaultMQProducer producer) {
        try {
            producer.fetchPublishMessageQueues(producer.getCreateTopicKey());
        } catch (MQClientException _) {
            // That topic need not exist, and the sends report any other failure.
        }
    }

    /// Returns a load that sends asynchronously through the same producer.
    Load asynchronous() {
        return new OfficialLoad(producer, true);
    }

    @Override
    public void run(LoadPlan plan, Tally tally) throws InterruptedException {
        var body = new byte[plan.bodyBytes()];
        new Random().nextBytes(body);
        boolean isBatched = plan.batch() > 1;
        if (isAsync)
            LoadThreads.sendAllAsync(
                    plan,
                    (topic, count, start, done) -> sendAsync(
                            isBatched, messages(topic, count, body), new Callback(tally, done, count, start)));
        else
            LoadThreads.sendAll(
                    plan, (topic, count, start) -> send(isBatched, messages(topic, count, body), start, tally));
    }

    private void send(boolean isBatched, List<Message> messages, long start, Tally tally) throws InterruptedException {
        int count = messages.size();
        try {
            var result = isBatched ? producer.send(messages) : producer.send(messages.getFirst());
            answered(tally, result, count, start);
        } catch (InterruptedException e) {
            throw e;
        } catch (Exception e) { // The client may throw any exception.
            failed(tally, e, count, start);
        }
    }

    private void sendAsync(boolean isBatched, List<Message> messages, Callback callback) throws InterruptedException {
        try {
            if (isBatched) producer.send(messages, callback);
            else producer.send(messages.getFirst(), callback);
        } catch (InterruptedException e) {
            throw e;
        } catch (Exception e) { // The client may throw any exception.
            callback.onException(e);
        }
    }

    private static void answered(Tally tally, SendResult result, int count, long start) {
        var outcome = AckStatus.of(result.getSendStatus());
        tally.add(outcome, count, System.nanoTime() - start);
        var queue = result.getMessageQueue();
        if (outcome == AckStatus.ACKNOWLEDGED && tally.tracksDeliveries())
            tally.recordOffsets(queue.getBrokerName(), queue.getQueueId(), result.getQueueOffset(), count);
    }

    private static void failed(Tally tally, Throwable thrown, int count, long start) {
        tally.error(String.valueOf(thrown.getMessage()).lines().findFirst().orElse("?"));
        tally.add(AckStatus.of(thrown), count, System.nanoTime() - start);
    }

    private static List<Message> messages(String topic, int count, byte[] body) {
        var messages = new ArrayList<Message>(count);
        for (int i = 0; i < count; i++) messages.add(new Message(topic, body));
        return messages;
    }

    /// The callback of one asynchronous send.
    private record Callback(Tally tally, Runnable done, int count, long start) implements SendCallback {
        @Override
        public void onSuccess(SendResult result) {
            answered(tally, result, count, start);
            done.run();
        }

        @Override
        public void onException(Throwable thrown) {
            failed(tally, thrown, count, start);
            done.run();
        }
    }

    @Override
    public void close() {
        producer.shutdown();
    }
}
