// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.bench;

import io.trijet.harness.rounds.Polling;
import io.trijet.protocol.body.MessageQueue;
import io.trijet.protocol.body.TopicStats.QueueRange;
import io.trijet.tools.exit.ExitCode;
import io.trijet.tools.exit.Failure;
import io.trijet.tools.wire.AckStatus;
import io.trijet.tools.wire.ClusterAdmin;
import java.time.Duration;
import java.util.Map;

/// All messages of a topic that no longer receives sends: the offset range of each of its queues.
record StoredMessages(String topic, Map<MessageQueue, QueueRange> queues) {
    private static final Duration INDEXED_WITHIN = Duration.ofSeconds(30);
    private static final Duration POLL = Duration.ofMillis(50);

    StoredMessages {
        queues = Map.copyOf(queues);
    }

    /// Sends the messages of the plan to its one topic.
    static StoredMessages send(LoadPlan plan, Load load, ClusterAdmin admin, Progress progress)
            throws Failure, InterruptedException {
        var tally = new Tally();
        try (var _ = progress.begin("store", plan.messages(), tally::total)) {
            load.run(plan, tally);
        }
        long acknowledged = tally.count(AckStatus.ACKNOWLEDGED);
        if (acknowledged < plan.messages())
            throw new Failure(
                    ExitCode.TRY_AGAIN,
                    "only " + acknowledged + " of " + plan.messages() + " messages were acknowledged: "
                            + tally.firstError(),
                    "check whether the disk is full or the machine is overloaded");
        // RocketMQ acknowledges a message before indexing it.
        boolean isIndexed = Polling.until(
                INDEXED_WITHIN, POLL, () -> of(plan.topic(), admin).count() >= acknowledged);
        if (!isIndexed)
            throw new Failure(ExitCode.TRY_AGAIN, "some acknowledged messages are not in any queue", "try again");
        return of(plan.topic(), admin);
    }

    private static StoredMessages of(String topic, ClusterAdmin admin) throws Failure {
        return new StoredMessages(topic, admin.topicStats(topic));
    }

    long count() {
        return queues.values().stream()
                .mapToLong(range -> range.maxOffset() - range.minOffset())
                .sum();
    }
}
