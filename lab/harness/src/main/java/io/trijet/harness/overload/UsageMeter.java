// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.overload;

import io.trijet.harness.machine.ProcessUsage;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/// Measures CPU time and stored messages from its creation on.
final class UsageMeter {
    private final List<Long> nodes;
    private final List<Long> load;
    private final TopicAudit topic;
    private final Optional<Long> storedBefore;
    private final Optional<Long> nodesBefore;
    private final Optional<Long> loadBefore;
    private final long startNanos;

    /// Starts the meter. `nodes` and `load` are the process ids of the nodes and of the load generator.
    UsageMeter(Collection<Long> nodes, long load, TopicAudit topic) {
        this.nodes = List.copyOf(nodes);
        this.load = List.of(load);
        this.topic = topic;
        this.storedBefore = topic.count();
        this.nodesBefore = cpuNanos(this.nodes);
        this.loadBefore = cpuNanos(this.load);
        this.startNanos = System.nanoTime();
    }

    OverloadStep.Usage read(long loadCollectionMillis) {
        var nodesPercent = perNano(nodesBefore, cpuNanos(nodes)).map(cores -> 100 * cores);
        var loadPercent = perNano(loadBefore, cpuNanos(load)).map(cores -> 100 * cores);
        var stored = perNano(storedBefore, topic.count()).map(rate -> 1e9 * rate);
        return new OverloadStep.Usage(stored, nodesPercent, loadPercent, loadCollectionMillis);
    }

    private Optional<Double> perNano(Optional<Long> before, Optional<Long> now) {
        double elapsed = (double) (System.nanoTime() - startNanos);
        return before.flatMap(first -> now.map(last -> (last - first) / elapsed));
    }

    /// Returns the total CPU time of the processes, or empty if any has exited.
    private static Optional<Long> cpuNanos(Collection<Long> pids) {
        var known = pids.stream()
                .flatMapToLong(pid -> ProcessUsage.cpuNanos(pid).stream())
                .summaryStatistics();
        return known.getCount() == pids.size() ? Optional.of(known.getSum()) : Optional.empty();
    }
}
