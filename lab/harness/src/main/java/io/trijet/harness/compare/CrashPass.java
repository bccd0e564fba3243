// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.compare;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.trijet.harness.bench.Progress;
import io.trijet.harness.bench.RateSeries;
import io.trijet.harness.cluster.ClusterException;
import io.trijet.harness.evidence.Acknowledged;
import io.trijet.harness.evidence.SentMessageId;
import io.trijet.harness.evidence.VerificationResult;
import io.trijet.harness.rounds.Polling;
import io.trijet.harness.workload.LeaderProbes;
import io.trijet.harness.workload.SendingApplication;
import io.trijet.tools.exit.Failure;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Kills the leader (SIGKILL) halfway through a run of sends by the official client. The cluster is left alone for a
/// while. If it has not recovered by then, an operator intervenes, and restarts the dead node only if no other can take
/// over. At the end that node is running in any case, and every acknowledged message is verified.
public record CrashPass(
        CrashScene scene, @JsonProperty("wish") Options options) {
    static final String TOPIC = "trijet-compare";
    private static final String PROBE_TOPIC = "trijet-compare-probe";
    private static final int QUEUES = 8;
    private static final Duration POLL = Duration.ofMillis(20);
    private static final Duration AFTER_THE_OPERATOR = Duration.ofSeconds(60);
    /// How long to wait without any acknowledgement before giving up on the cluster. It must exceed the 30 s that
    /// the client may take to refresh its routes.
    private static final Duration GIVES_UP_WITHOUT_PROGRESS = Duration.ofSeconds(60);

    /// The settings of the leader crash test: the total number of messages to be acknowledged, the pace of the
    /// sends, and the time before the simulated operator intervenes.
    public record Options(long messages, SendingApplication.Pace pace, Duration handsOff) {}

    /// The result of the leader crash test. `switchMillis` is the automatic failover time, or null if the cluster
    /// did not recover by itself within `handsOffMillis`. In that case a simulated operator intervenes:
    /// `operatorDid` describes the action, and `operatorMillis` is the recovery time after it.
    public record Result(
            long acknowledged,
            long failed,
            long unknown,
            String firstError,
            @JsonUnwrapped VerificationResult proof,
            boolean automatic,
            @Nullable Long switchMillis,
            long handsOffMillis,
            String operatorDid,
            @Nullable Long operatorMillis,
            double killedAtSeconds,
            List<RateSeries.Point> course) {
        public Result {
            course = List.copyOf(course);
        }
    }

    /// The result of the leader crash test, and its acknowledged sends for use by later tests.
    public record Outcome(Result result, List<Acknowledged> acknowledged) {
        public Outcome {
            acknowledged = List.copyOf(acknowledged);
        }
    }

    /// The failover of the dead node's shards, either automatic or by an operator.
    private record Switch(Optional<Long> afterMillis, String operatorDid, Optional<Long> operatorMillis) {}

    public Outcome run(Progress progress) throws Failure, IOException, InterruptedException {
        var nameServers = scene.nameServers();
        scene.createTopic(TOPIC, QUEUES);
        scene.createTopic(PROBE_TOPIC, 1);
        try (var traffic = SendingApplication.start(nameServers, TOPIC, SentMessageId.newRun(), options.pace());
                var course = RateSeries.start(traffic::acknowledgedCount);
                var _ = progress.begin("crash", options.messages(), traffic::acknowledgedCount)) {
            traffic.awaitAcknowledged(options.messages() / 2, GIVES_UP_WITHOUT_PROGRESS);
            double killedAt = course.seconds();
            var after = kill();
            traffic.awaitAcknowledged(options.messages(), GIVES_UP_WITHOUT_PROGRESS);
            traffic.stop();
            return outcome(traffic, course.points(), killedAt, after);
        }
    }

    private Switch kill() throws ClusterException, IOException, InterruptedException {
        var death = scene.killLeader();
        var led = death.brokerNames();
        try (var probes = LeaderProbes.start(PROBE_TOPIC, led, death.others())) {
            if (isBack(probes, led, options.handsOff()))
                return new Switch(Optional.of(millis(death.atNanos(), probes, led)), "", Optional.empty());
        }
        long acted = System.nanoTime();
        var help = scene.intervene();
        try (var probes = LeaderProbes.start(PROBE_TOPIC, led, help.addresses())) {
            boolean isBack = isBack(probes, led, AFTER_THE_OPERATOR);
            return new Switch(
                    Optional.empty(), help.did(), isBack ? Optional.of(millis(acted, probes, led)) : Optional.empty());
        }
    }

    private static boolean isBack(LeaderProbes probes, Set<String> brokerNames, Duration within)
            throws InterruptedException {
        return Polling.until(
                within,
                POLL,
                () -> brokerNames.stream()
                        .allMatch(brokerName -> probes.firstNanos(brokerName).isPresent()));
    }

    private static long millis(long fromNanos, LeaderProbes probes, Set<String> brokerNames) {
        long last = brokerNames.stream()
                .mapToLong(brokerName -> probes.firstNanos(brokerName).orElse(fromNanos))
                .max()
                .orElse(fromNanos);
        return TimeUnit.NANOSECONDS.toMillis(last - fromNanos);
    }

    private Outcome outcome(SendingApplication traffic, List<RateSeries.Point> course, double killedAt, Switch after)
            throws Failure, IOException, InterruptedException {
        var acknowledged = traffic.acknowledged();
        var result = new Result(
                acknowledged.size(),
                traffic.failedCount() - traffic.unknownCount(),
                traffic.unknownCount(),
                traffic.firstError(),
                scene.verifyMessages(TOPIC, acknowledged),
                after.afterMillis().isPresent(),
                after.afterMillis().orElse(null),
                options.handsOff().toMillis(),
                after.operatorDid(),
                after.operatorMillis().orElse(null),
                killedAt,
                course);
        return new Outcome(result, acknowledged);
    }
}
