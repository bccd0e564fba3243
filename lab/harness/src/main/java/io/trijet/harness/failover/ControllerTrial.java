// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.failover;

import static io.trijet.harness.failover.FailoverTrial.AFTER_THE_PAUSE;
import static io.trijet.harness.failover.FailoverTrial.CONSUMER_CATCH_UP_TIMEOUT;
import static io.trijet.harness.failover.FailoverTrial.CONSUMER_IS_BACK_WITHIN;
import static io.trijet.harness.failover.FailoverTrial.DETECTION_TIME;
import static io.trijet.harness.failover.FailoverTrial.POLL;
import static io.trijet.harness.failover.FailoverTrial.PROBE_TOPIC;
import static io.trijet.harness.failover.FailoverTrial.QUEUES;
import static io.trijet.harness.failover.FailoverTrial.WARM_UP;
import static io.trijet.harness.peer.RocketMqPlan.BROKER_NAME;

import io.trijet.harness.cluster.ClusterException;
import io.trijet.harness.evidence.Acknowledged;
import io.trijet.harness.evidence.ReadBack;
import io.trijet.harness.evidence.SentMessageId;
import io.trijet.harness.evidence.VerificationResult;
import io.trijet.harness.failover.TrialResult.ConsumerResult;
import io.trijet.harness.failover.TrialResult.ShardResult;
import io.trijet.harness.peer.RocketMqCluster;
import io.trijet.harness.peer.RocketMqPlan.Broker;
import io.trijet.harness.rounds.Polling;
import io.trijet.harness.workload.ConsumingApplication;
import io.trijet.harness.workload.LeaderProbes;
import io.trijet.harness.workload.SendingApplication;
import io.trijet.tools.exit.Failure;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/// One failover trial on Apache RocketMQ in controller mode, with the clients and measurements of `FailoverTrial`. It
/// needs a new cluster, because a killed master may not register again. Messages are read back from the final master
/// only, which is where consumers read them.
record ControllerTrial(RocketMqCluster cluster, FailoverTrial.Settings settings) {
    private static final List<String> BROKER_NAMES = List.of(BROKER_NAME);
    /// How long to wait for the clients after the observation time. It covers an election and two route polls.
    private static final Duration RECOVERS_WITHIN = Duration.ofSeconds(90);

    /// The master that was killed or paused, the measured time range, and the first acknowledgement by another
    /// broker.
    private record Outage(Broker struck, ConsumerResult.Watch watch, ShardResult shard) {}

    TrialResult run(int number) throws Failure, IOException, InterruptedException {
        var topic = "failover-" + number;
        cluster.createTopic(topic, QUEUES);
        cluster.createTopic(PROBE_TOPIC, 1);
        var run = SentMessageId.newRun();
        try (var consumption = ConsumingApplication.start(cluster.addresses(), settings.subscription(topic, run));
                var traffic = SendingApplication.start(cluster.addresses(), topic, run, settings.traffic())) {
            Thread.sleep(WARM_UP);
            if (!Polling.until(CONSUMER_IS_BACK_WITHIN, POLL, () -> consumption.hasReceivedFrom(BROKER_NAMES)))
                return TrialResult.voided(number, "nothing was delivered before the fault: " + traffic.describe());
            var outage = strike(cluster.awaitSettled(), consumption);
            traffic.stop();
            return result(number, topic, outage, traffic, consumption);
        }
    }

    /// Kills or pauses the master, and waits until the consumer receives a message that was stored after the
    /// observation time.
    private Outage strike(Broker master, ConsumingApplication consumption)
            throws ClusterException, InterruptedException {
        boolean isPause = settings.fault() == FailoverFault.PAUSE;
        long faultNanos = System.nanoTime();
        if (isPause) cluster.pause(master);
        else cluster.kill(master);
        try (var probes =
                LeaderProbes.start(PROBE_TOPIC, BROKER_NAMES, cluster.plan().otherAddresses(master))) {
            if (settings.restart()) cluster.restart(master);
            if (isPause) {
                Thread.sleep(settings.pause());
                cluster.resume();
            }
            Thread.sleep(isPause ? AFTER_THE_PAUSE : settings.observe());
            long observedMillis = System.currentTimeMillis();
            boolean isBack =
                    Polling.until(RECOVERS_WITHIN, POLL, () -> consumption.hasSince(BROKER_NAME, observedMillis));
            var firstAckMillis =
                    probes.firstNanos(BROKER_NAME).map(at -> TimeUnit.NANOSECONDS.toMillis(at - faultNanos));
            return new Outage(
                    master,
                    new ConsumerResult.Watch(BROKER_NAMES, faultNanos, System.nanoTime(), isBack),
                    new ShardResult(BROKER_NAME, firstAckMillis.orElse(null)));
        }
    }

    private TrialResult result(
            int number, String topic, Outage outage, SendingApplication traffic, ConsumingApplication consumption)
            throws ClusterException, IOException, InterruptedException {
        var master = cluster.master()
                .orElseThrow(() ->
                        new ClusterException("RocketMQ has elected no master", "the machine may be overloaded; retry"));
        var replica = new ReadBack.Replica(
                master.name(), cluster.addresses(), cluster.plan().address(master));
        var acknowledged = traffic.acknowledged();
        consumption.awaitAll(acknowledged.stream().map(Acknowledged::place).toList(), CONSUMER_CATCH_UP_TIMEOUT);
        var watch = outage.watch();
        return new TrialResult(
                number,
                "",
                outage.struck().name(),
                traffic.acknowledgedCount(),
                traffic.failedCount(),
                traffic.failedBegunBefore(watch.fromNanos() + DETECTION_TIME.toNanos()),
                traffic.firstError(),
                traffic.gapMillis(watch.fromNanos(), watch.toNanos()),
                List.of(outage.shard()),
                Map.of(),
                VerificationResult.of(replica, topic, acknowledged),
                null,
                ConsumerResult.of(consumption.deliveries(), acknowledged, watch),
                OtherClients.Result.NONE,
                null);
    }
}
