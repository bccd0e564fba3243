// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.compare;

import io.trijet.harness.cluster.ClusterException;
import io.trijet.harness.cluster.NodePlan;
import io.trijet.harness.cluster.PlainSend;
import io.trijet.harness.evidence.MessageBody;
import io.trijet.harness.evidence.MessagePlace;
import io.trijet.harness.evidence.QueueName;
import io.trijet.harness.evidence.SentMessage;
import io.trijet.harness.evidence.SentMessageId;
import io.trijet.harness.trial.Trial;
import io.trijet.harness.workload.SendingApplication;
import io.trijet.tools.exit.Failure;
import io.trijet.tools.wire.AckStatus;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// Isolates the leader from all other members while clients still reach both sides and write to both. In modes without
/// elections, an operator who believes the leader dead promotes another node. Then the partition is healed.
public record SplitBrain(Trial trial) {
    private static final String TOPIC = "trijet-compare-split";
    private static final String OLD_SIDE = "000000000001";
    private static final String NEW_SIDE = "000000000002";
    private static final int BODY_BYTES = 256;
    private static final Duration ANSWERS_WITHIN = Duration.ofSeconds(1);
    private static final Duration BETWEEN_SENDS = Duration.ofMillis(10);

    /// The result of the split-brain test. `oldSide` counts the sends acknowledged by the isolated leader, and
    /// `newSide` those acknowledged by the other nodes. `oldSideLate` counts the isolated leader's acknowledged
    /// sends that began after the other nodes' first acknowledgement, which proves that there were two writers.
    /// `lost` counts the acknowledged messages missing from a replica after the partition has healed.
    public record Result(
            boolean tried, String why, long oldSide, long newSide, long oldSideLate, boolean twoWriters, long lost) {
        static Result notTried(String why) {
            return new Result(false, why, 0, 0, 0, false, 0);
        }
    }

    public Result run() throws Failure, IOException, InterruptedException {
        if (trial.plan().nodes().size() == 1) return Result.notTried("one node");
        trial.createTopic(TOPIC, 1);
        try (var clients = new SendingApplication(BETWEEN_SENDS)) {
            trial.play("settle, isolate leader");
            launch(clients, trial.last().node());
            trial.play("hold 2, promote, hold 4");
            return result(
                    clients.stop().stream().filter(SentMessage::isAcknowledged).toList());
        }
    }

    /// Starts one client per node, each sending only to that node.
    private void launch(SendingApplication clients, NodePlan old) {
        var nodes = trial.plan().nodes();
        for (int i = 0; i < nodes.size(); i++) {
            int stream = i;
            var node = nodes.get(i);
            var side = node.equals(old) ? OLD_SIDE : NEW_SIDE;
            clients.launch("split-" + i, number -> send(new SentMessageId(side, stream, number), node));
        }
    }

    private SentMessage send(SentMessageId id, NodePlan node) {
        var brokerName = trial.plan().firstBrokerName();
        long began = System.nanoTime();
        try {
            var answer = new PlainSend(TOPIC, brokerName, ANSWERS_WITHIN)
                    .to(node.brokerAddress(), MessageBody.of(id, BODY_BYTES));
            var place = Optional.ofNullable(answer.fields().get("queueOffset"))
                    .map(offset -> new MessagePlace(new QueueName(TOPIC, brokerName, 0), Long.parseLong(offset)));
            return new SentMessage(id, AckStatus.ofCode(answer.code()), place, "", 1, began, System.nanoTime(), "");
        } catch (IOException e) {
            var why = String.valueOf(e.getMessage());
            return new SentMessage(id, AckStatus.UNKNOWN, Optional.empty(), "", 1, began, System.nanoTime(), why);
        }
    }

    private Result result(List<SentMessage> acknowledged) throws ClusterException, IOException, InterruptedException {
        var oldSide = of(OLD_SIDE, acknowledged);
        var newSide = of(NEW_SIDE, acknowledged);
        long began = newSide.stream().mapToLong(SentMessage::endedNanos).min().orElse(Long.MAX_VALUE);
        long late = oldSide.stream().filter(one -> one.beganNanos() > began).count();
        var all = acknowledged.stream().map(SentMessage::acknowledged).toList();
        var proof = trial.verify(TOPIC, all);
        return new Result(true, "", oldSide.size(), newSide.size(), late, late > 0, proof.lost());
    }

    private static List<SentMessage> of(String side, List<SentMessage> acknowledged) {
        return acknowledged.stream().filter(one -> one.id().run().equals(side)).toList();
    }
}
