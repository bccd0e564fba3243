// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.day;

import io.trijet.harness.cluster.ClusterException;
import io.trijet.harness.evidence.MessageBody;
import io.trijet.harness.evidence.SentMessageId;
import io.trijet.harness.ledger.MessageTag;
import io.trijet.harness.trial.Trial;
import io.trijet.harness.workload.RecordingProducer;
import io.trijet.tools.exit.Failure;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Random;
import org.apache.rocketmq.common.message.Message;

/// Makes a new cluster's logs like those of an old one, whose beginning retention has deleted. The logs are limited by
/// size, and hold several minutes of the day's messages.
final class AgedLogs {
    static final Map<String, String> SETTINGS = Map.of("segment-size", "256KiB", "retention-size", "3MiB");

    private static final String TOPIC = "history";
    private static final int BODY_BYTES = 32 << 10;
    /// Four MiB for each of three broker names.
    private static final int MESSAGE_COUNT = 3 * (4 << 20) / BODY_BYTES;

    private AgedLogs() {}

    /// Fills the logs beyond their limit, with messages that no group consumes. Retention cuts them soon afterwards.
    static void fill(Trial trial) throws Failure, InterruptedException {
        trial.createTopic(TOPIC, 1);
        var run = SentMessageId.newRun();
        // The client would compress anything else.
        var body = new byte[BODY_BYTES];
        new Random().nextBytes(body);
        try (var producer = RecordingProducer.start(trial.plan().namesrvAddresses(), TOPIC, run, OptionalInt.empty())) {
            for (int i = 0; i < MESSAGE_COUNT; i++) {
                var _ = producer.send(new SentMessageId(run, 0, i), new Message(TOPIC, body));
            }
        }
    }

    /// Sends a message that is in no ledger to each of the topic's queues.
    static void sendToEachQueue(Trial trial, String topic) throws ClusterException, InterruptedException {
        var run = SentMessageId.newRun();
        int queueCount = DayWorkload.QUEUES * trial.plan().brokerNames().size();
        try (var producer = RecordingProducer.start(trial.plan().namesrvAddresses(), topic, run, OptionalInt.empty())) {
            for (int i = 0; i < queueCount; i++) {
                var id = new SentMessageId(run, 0, i);
                var body = MessageBody.of(id, MessageBody.MINIMUM_BYTES);
                var _ = producer.sendInOrder(id, new Message(topic, MessageTag.PLAIN.name(), body), i);
            }
        }
    }
}
