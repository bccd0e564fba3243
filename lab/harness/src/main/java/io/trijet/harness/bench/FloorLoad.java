// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.bench;

import io.trijet.harness.cluster.ClusterException;
import io.trijet.tools.wire.AckStatus;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/// Runs a `FloorServer` as a process, and sends it the bodies of a plan over one connection per log, from threads
/// that each wait for their acknowledgement as the official client's do. Thread-safe.
final class FloorLoad implements Load {
    private final FloorProcess process;
    private final List<FloorConnection> logs;

    private FloorLoad(FloorProcess process) {
        this.process = process;
        logs = process.logs().stream().map(FloorConnection::new).toList();
    }

    static FloorLoad start(Path below, FloorOptions options) throws ClusterException {
        return new FloorLoad(FloorProcess.start(below, options));
    }

    /// Returns the minimal baseline server as a benchmark target. The server stops when this load is closed.
    BenchTarget target() {
        return process.target("");
    }

    @Override
    public String client() {
        return "plain";
    }

    @Override
    public void run(LoadPlan plan, Tally tally) throws InterruptedException {
        var bodies = new byte[plan.batch() * plan.bodyBytes()];
        ThreadLocalRandom.current().nextBytes(bodies);
        LoadThreads.sendAll(plan, (_, count, startNanos) -> {
            var log = logs.get(ThreadLocalRandom.current().nextInt(logs.size()));
            boolean isStored = log.send(ByteBuffer.wrap(bodies, 0, count * plan.bodyBytes()))
                    .join();
            if (!isStored) tally.error("the floor program has ended");
            tally.add(isStored ? AckStatus.ACKNOWLEDGED : AckStatus.UNKNOWN, count, System.nanoTime() - startNanos);
        });
    }

    @Override
    public void close() {
        process.close();
    }
}
