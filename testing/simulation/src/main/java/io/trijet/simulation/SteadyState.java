// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.broker.node.ReplicaProbe;
import io.trijet.environment.MemoryShare;
import io.trijet.simulation.checker.QueueId;
import io.trijet.world.SimulatedNode;
import java.time.Duration;
import java.util.stream.Stream;

/// Checks that nodes stop growing: with the same traffic every other day and the default retention of three days, a
/// node holds no more after twenty days than after ten.
final class SteadyState {
    private static final Duration PERIOD = Duration.ofDays(2);
    private static final int PERIOD_COUNT = 5;

    // The tolerated growth in the number of files. Segments, index files and checkpoints are replaced in
    // independent cycles, so the peaks differ a little.
    private static final int SLACK_FILE_COUNT = 4;
    private static final int SLACK_BYTES = 8 << 10;

    private record Usage(long fileCount, long openFileCount, long diskBytes, long heapBytes) {
        Usage max(Usage other) {
            return new Usage(
                    Math.max(fileCount, other.fileCount),
                    Math.max(openFileCount, other.openFileCount),
                    Math.max(diskBytes, other.diskBytes),
                    Math.max(heapBytes, other.heapBytes));
        }
    }

    private final ScenarioCluster stage;
    private final Deadlines deadlines;
    private final QueueId queue;
    private final BlockingClient client;
    private final long segmentBytes;
    /// The log's end after the previous period's traffic. Later records, which may have sealed another segment, are
    /// still too young to expire at the end of this period.
    private long filledEnd;

    SteadyState(ScenarioCluster stage, Deadlines deadlines, QueueId queue) {
        this.stage = stage;
        this.deadlines = deadlines;
        this.queue = queue;
        client = new BlockingClient(stage, "steady");
        segmentBytes = stage.cluster.plan().segmentBytes();
    }

    void check() {
        var before = peakUsage();
        var after = peakUsage();
        var limit = new Usage(
                before.fileCount + SLACK_FILE_COUNT,
                before.openFileCount + SLACK_FILE_COUNT,
                before.diskBytes + segmentBytes + SLACK_BYTES,
                before.heapBytes + SLACK_BYTES);
        stage.require("nothing grows with age", limit.max(after).equals(limit), after + " after " + before);
    }

    /// Runs `PERIOD_COUNT` periods, and returns the peak usage of any node at the end of a period.
    private Usage peakUsage() {
        var peak = new Usage(0, 0, 0, 0);
        for (int number = 0; number < PERIOD_COUNT; number++) {
            passPeriod();
            for (var member : stage.cluster.members()) peak = peak.max(usage(member.machine()));
        }
        return peak;
    }

    /// Sends one period's traffic and advances to its end. Then keeps the cluster running for the several retention
    /// passes that deletion takes.
    private void passPeriod() {
        long firstOffset = client.maxOffset(queue);
        long end = filledEnd;
        client.fill(queue, 2);
        filledEnd = positions(stage.leader(queue.broker())).end();
        // If the power fails before a segment's date is on disk, its age counts from the restart.
        stage.pass(1_000);
        deadlines.advanceTo(stage.world.nanos() + PERIOD.toNanos());

        stage.await(
                "every replica deletes the expired segments",
                () -> stage.cluster.members().stream()
                        .allMatch(member -> positions(member).start() >= end - segmentBytes));
        // The files are removed in the background, after the log's start has moved.
        stage.pass(1_000);
        long minOffset = client.minOffset(queue);
        stage.require("the last two days are kept", minOffset <= firstOffset, minOffset);
    }

    private ReplicaProbe.Positions positions(SimulatedMember member) {
        return member.replicas().positions(queue.broker()).orElseThrow();
    }

    private static Usage usage(SimulatedNode machine) {
        var disk = machine.disk();
        var memory = machine.environment().memory();
        return new Usage(
                disk.tree().stream()
                        .mapToLong(directory -> directory.names().size())
                        .sum(),
                disk.openPaths().size(),
                disk.capacity() - disk.usableBytes(),
                Stream.of(MemoryShare.values()).mapToLong(memory::usedBytes).sum());
    }
}
