// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.overload;

import io.trijet.harness.bench.BenchTarget;
import io.trijet.harness.bench.Topics;
import io.trijet.harness.rounds.Polling;
import io.trijet.tools.cli.Connections;
import io.trijet.tools.cli.Output;
import io.trijet.tools.exit.ExitCode;
import io.trijet.tools.exit.Failure;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The steps of one load on one cluster. They end early when a node has exited. Used by one thread.
final class OverloadRun {

    private static final Duration QUIET = Duration.ofSeconds(2);
    private static final Duration POLL = Duration.ofMillis(100);

    private final WatchedCluster cluster;
    private final LoadKind kind;
    private final GeneratorProcess generator;
    private final PoliteProducer producer;
    private final PoliteConsumer consumer;
    private final Output output;
    private final TopicAudit loadTopic;
    private final TopicAudit politeTopic;
    private final List<OverloadStep> steps = new ArrayList<>();
    /// The sum of all shards' Raft terms at the end of the previous load step. Its increase gives the number of
    /// elections since then.
    private Optional<Long> terms;

    /// The durations of the warm-up and of each load step, and the steps' send rates as multiples of the peak rate.
    record Schedule(int warmupSeconds, int seconds, List<Integer> factors) {}

    /// The peak rate and the normal latency against which open-loop steps are compared.
    private record Baseline(double peakPerSecond, double normalMillis) {}

    /// The measurements of a step that are available before its messages are read back.
    private record Observed(
            OverloadStep.Usage usage,
            long loadEndNanos,
            PoliteProducer.Sending polite,
            Optional<OverloadStep.Health> health,
            Optional<OverloadStep.Recovery> recovery) {}

    private OverloadRun(
            WatchedCluster cluster,
            GeneratorPlan plan,
            GeneratorProcess generator,
            PoliteProducer producer,
            PoliteConsumer consumer,
            Output output)
            throws Failure, InterruptedException {
        this.cluster = cluster;
        this.kind = plan.kind();
        this.generator = generator;
        this.producer = producer;
        this.consumer = consumer;
        this.output = output;
        this.loadTopic = new TopicAudit(plan.nameServers(), GeneratorPlan.TOPIC);
        this.politeTopic = new TopicAudit(plan.nameServers(), PoliteProducer.TOPIC);
        this.terms = cluster.terms();
    }

    static List<OverloadStep> measure(BenchTarget target, GeneratorPlan plan, Schedule schedule, Output output)
            throws Failure, InterruptedException {
        var cluster = new WatchedCluster(target);
        cluster.spreadLeaders();
        var admin = Connections.admin(plan.nameServers());
        Topics.create(admin, GeneratorPlan.TOPIC, GeneratorPlan.QUEUES);
        Topics.create(admin, PoliteProducer.TOPIC, 1);
        try (var consumer = PoliteConsumer.start(plan.nameServers());
                var producer = PoliteProducer.start(plan);
                var generator = GeneratorProcess.start()) {
            generator.prepare(plan);
            var run = new OverloadRun(cluster, plan, generator, producer, consumer, output);
            if (plan.kind() == LoadKind.COLD) run.step("cold", 0, schedule.seconds, Optional.empty());
            else run.overload(schedule);
            return List.copyOf(run.steps);
        }
    }

    private void overload(Schedule schedule) throws Failure, InterruptedException {
        if (schedule.warmupSeconds > 0 && !step("warm-up", 0, schedule.warmupSeconds, Optional.empty())) return;
        if (!step("peak", 0, schedule.seconds, Optional.empty())) return;
        double peak = steps.getLast()
                .usefulPerSecond()
                .filter(rate -> rate >= 1)
                .orElseThrow(() -> new Failure(
                        ExitCode.TRY_AGAIN,
                        "load " + kind.word() + " found no peak: "
                                + steps.getLast().sends(),
                        "use a longer --warmup"));
        var baseline = Optional.of(new Baseline(peak, normalMillis()));
        for (int factor : schedule.factors)
            if (!step(factor + "x", Math.round(factor * peak), schedule.seconds, baseline)) return;
    }

    private double normalMillis() throws InterruptedException {
        try (var sending = producer.begin(0)) {
            Thread.sleep(QUIET);
            return sending.sends().normalMillis();
        }
    }

    /// Runs one step and records its results. Returns false if a node has exited.
    private boolean step(String name, long perSecond, int seconds, Optional<Baseline> baseline)
            throws Failure, InterruptedException {
        var offer =
                Failure.checked(() -> new Offer(steps.size() + 1, perSecond, seconds), "reduce --factors or --seconds");
        output.report(kind.word() + ", " + name + ": sending for " + seconds + " s, then reading back ...");
        var observed = observe(offer, baseline);
        var sends = generator.verify();
        var polite = polite(offer, observed);
        var useful = kind.isOneWay() ? observed.usage.storedPerSecond() : Optional.of(sends.acknowledgedPerSecond());
        var ofPeak = baseline.flatMap(base -> useful.map(rate -> rate / base.peakPerSecond));
        var step = new OverloadStep(
                name,
                offer,
                sends,
                useful,
                ofPeak,
                observed.usage,
                cluster.exits(),
                newTerms(),
                polite,
                observed.health,
                observed.recovery);
        steps.add(step);
        output.report("  " + OverloadReport.summary(step));
        return step.exits().isEmpty();
    }

    private Optional<Long> newTerms() throws InterruptedException {
        var before = terms;
        terms = cluster.terms();
        return before.flatMap(first -> terms.map(last -> last - first));
    }

    private Observed observe(Offer offer, Optional<Baseline> baseline) throws Failure, InterruptedException {
        consumer.begin(offer.id());
        try (var checks = cluster.startChecks();
                var sending = producer.begin(offer.id())) {
            var meter = new UsageMeter(
                    cluster.target().brokers().values(), generator.process().pid(), loadTopic);
            long loadEnd = System.nanoTime() + offer.nanos();
            var usage = meter.read(generator.offer(offer));
            var recovery = baseline.isEmpty()
                    ? Optional.<OverloadStep.Recovery>empty()
                    : Optional.of(awaitRecovery(sending, loadEnd, baseline.get().normalMillis));
            return new Observed(usage, loadEnd, sending, checks.result(), recovery);
        }
    }

    private static OverloadStep.Recovery awaitRecovery(
            PoliteProducer.Sending sending, long loadEndNanos, double normalMillis) throws InterruptedException {
        var seconds = Polling.poll(
                OverloadStep.Recovery.WAIT,
                POLL,
                () -> sending.sends().recoverySeconds(loadEndNanos, normalMillis),
                Optional::isPresent);
        return new OverloadStep.Recovery(normalMillis, seconds);
    }

    private OverloadStep.Polite polite(Offer offer, Observed observed) throws InterruptedException {
        var all = observed.polite.sends();
        var loaded = all.startedBefore(observed.loadEndNanos);
        var lost = politeTopic
                .readNew(offer.id())
                .map(found -> all.acknowledgedNumbers()
                        .filter(number -> !found.get(number))
                        .count());
        var delays = consumer.delaysMillis(all);
        return new OverloadStep.Polite(
                all.samples().size(),
                all.failures(),
                loaded.millisAt(50),
                loaded.millisAt(99),
                loaded.millisAt(100),
                lost,
                delays.size(),
                delays.stream().max(Double::compare));
    }
}
