// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.bench;

import io.trijet.harness.rounds.Polling;
import io.trijet.tools.exit.ExitCode;
import io.trijet.tools.exit.Failure;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;

/// Measures consumer groups that each read all stored messages.
///
/// No group receives a message before every group has its queues assigned. The clock starts when the groups together
/// have read the warm-up messages, which excludes prefetching during the wait and JIT compilation.
final class ReadRun {
    private static final Duration ASSIGNED_WITHIN = Duration.ofSeconds(60);
    private static final Duration POLL = Duration.ofMillis(20);
    private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(30);

    private final BenchTarget target;
    private final StoredMessages stored;
    private final Plan plan;
    private final BenchReport.Machine machine = BenchReport.Machine.here();
    private final ReadCount count = new ReadCount();

    /// The settings of a run: the number of consumer groups, their clients' protocol, the warm-up messages per
    /// group, and the body size.
    record Plan(int groups, boolean isGrpc, long warmupMessages, int bodyBytes) {}

    ReadRun(BenchTarget target, StoredMessages stored, Plan plan) {
        this.target = target;
        this.stored = stored;
        this.plan = plan;
    }

    ReadReport measure(String command, Progress progress) throws Failure, InterruptedException {
        var gate = new CountDownLatch(1);
        var readers = new ArrayList<GroupReader>();
        try {
            for (int i = 0; i < plan.groups(); i++) readers.add(reader("trijet-bench-" + i, gate));
            for (var reader : readers) reader.start(target);
            awaitReady(readers);
            try (var _ = progress.begin("read", wanted(), count::fresh)) {
                gate.countDown();
                count.await(plan.groups() * plan.warmupMessages(), IDLE_TIMEOUT);
                return timed(command);
            }
        } finally {
            gate.countDown();
            for (var reader : readers) reader.close();
        }
    }

    private GroupReader reader(String group, CountDownLatch gate) {
        return plan.isGrpc()
                ? new GrpcReader(group, stored.topic(), gate, count)
                : new RemotingReader(group, target.user(), stored, gate, count);
    }

    /// Returns the expected number of deliveries, summed over all groups.
    private long wanted() {
        return plan.groups() * stored.count();
    }

    private static void awaitReady(List<GroupReader> readers) throws Failure, InterruptedException {
        if (!Polling.until(ASSIGNED_WITHIN, POLL, () -> readers.stream().allMatch(GroupReader::isReady)))
            throw new Failure(
                    ExitCode.TRY_AGAIN,
                    "some consumers have no queues assigned after " + ASSIGNED_WITHIN.toSeconds() + " s",
                    "the machine may be overloaded; retry");
    }

    private ReadReport timed(String command) throws InterruptedException {
        long before = count.fresh();
        var meter = new CpuMeter(target.brokers());
        long startNanos = System.nanoTime();
        count.await(wanted(), IDLE_TIMEOUT);
        long read = count.fresh();
        double seconds = (System.nanoTime() - startNanos) / 1e9;
        var cpu = meter.used(read - before);
        double rate = (read - before) / seconds;
        return new ReadReport(
                command,
                target.description(),
                plan.isGrpc() ? "official push consumer of version 5" : "official push consumer",
                plan.groups(),
                plan.bodyBytes(),
                stored.count(),
                new ReadReport.Outcomes(read, wanted() - read, count.again()),
                read - before,
                BenchReport.rounded(seconds),
                BenchReport.rounded(rate),
                BenchReport.rounded(rate * plan.bodyBytes() / (1 << 20)),
                cpu,
                machine);
    }
}
