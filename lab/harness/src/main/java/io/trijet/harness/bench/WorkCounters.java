// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.bench;

import io.trijet.harness.cluster.TemporaryCluster;
import java.io.IOException;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;

/// The counters of a target's brokers at one moment, summed over all of them. A counter that cannot be read for every
/// broker is absent, never 0.
record WorkCounters(Map<WorkCount, Long> totals) {
    /// The names of a JVM's JIT compiler threads.
    static final Pattern COMPILERS = Pattern.compile("C[12] Compiler");

    private static final Map<WorkCount, Pattern> THREADS = Map.of(
            WorkCount.LOOP_MICROS, Pattern.compile("lane-"),
            WorkCount.FSYNC_MICROS, Pattern.compile("flush-"),
            WorkCount.COMPILER_MICROS, COMPILERS);

    /// Returns the increase of each counter since `before`, per 1,000 messages, keyed by `WorkCount.key`. A counter
    /// that decreased, because a thread or a process ended, is omitted.
    Map<String, Double> perThousand(WorkCounters before, long messages) {
        var work = new TreeMap<String, Double>();
        totals.forEach((count, total) -> {
            var first = before.totals.get(count);
            if (first == null || total < first || messages == 0) return;
            work.put(count.key, BenchReport.rounded((total - first) * 1000.0 / messages));
        });
        return work;
    }

    static WorkCounters read(BenchTarget target) throws InterruptedException {
        var totals = new EnumMap<WorkCount, Long>(WorkCount.class);
        var pids = target.brokers().values();
        KernelCounters.readWriteCalls(pids).ifPresent(calls -> totals.put(WorkCount.SYSTEM_CALLS, calls));
        KernelCounters.contextSwitches(pids).ifPresent(switches -> totals.put(WorkCount.CONTEXT_SWITCHES, switches));
        THREADS.forEach(
                (count, name) -> KernelCounters.cpuMicros(pids, name).ifPresent(micros -> totals.put(count, micros)));
        target.directory().flatMap(KernelCounters::diskOf).ifPresent(disk -> {
            totals.put(WorkCount.BLOCK_REQUESTS, disk.requests());
            totals.put(WorkCount.DISK_BYTES, disk.bytes());
        });
        if (target.own().isPresent())
            totals.putAll(ofMetrics(scrape(target.own().get())));
        return new WorkCounters(totals);
    }

    /// Returns the concatenated metrics of all nodes, or an empty string if any node does not respond.
    private static String scrape(TemporaryCluster cluster) throws InterruptedException {
        var text = new StringBuilder();
        try {
            for (var node : cluster.plan().nodes()) text.append(cluster.http().metrics(node));
        } catch (IOException _) {
            return "";
        }
        return text.toString();
    }

    static Map<WorkCount, Long> ofMetrics(String text) {
        var totals = new EnumMap<WorkCount, Long>(WorkCount.class);
        for (var line : text.lines().toList())
            countOf(line).ifPresent(count -> totals.merge(count, value(line), Long::sum));
        return totals;
    }

    /// Returns the kind of work that a metrics line counts, if any. New objects start in Eden, whose allocation
    /// counter advances only at garbage collections, so the bytes now in Eden are added to it.
    private static Optional<WorkCount> countOf(String line) {
        if (line.startsWith("trijet_storage_fsync_seconds_count")) return Optional.of(WorkCount.FSYNCS);
        if (line.startsWith("trijet_server_member_messages_sent_total")) return Optional.of(WorkCount.MEMBER_MESSAGES);
        boolean isHeap = line.startsWith("jvm_memory_pool_allocated_bytes_total")
                || line.startsWith("jvm_memory_pool_used_bytes");
        return isHeap && line.contains("Eden") ? Optional.of(WorkCount.ALLOCATED_BYTES) : Optional.empty();
    }

    private static long value(String line) {
        return (long) Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1));
    }
}
