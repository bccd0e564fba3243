// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.aged;

import io.trijet.api.answer.ReplicationReport.ShardReport;
import io.trijet.environment.Address;
import io.trijet.harness.cluster.ClusterShape;
import io.trijet.harness.cluster.Leaders;
import io.trijet.harness.cluster.NodeApiClient;
import io.trijet.harness.cluster.NodePlan;
import io.trijet.harness.cluster.TemporaryCluster;
import io.trijet.harness.disk.CacheEviction;
import io.trijet.harness.rounds.Polling;
import io.trijet.harness.rounds.Polling.Call;
import io.trijet.tools.exit.ExitCode;
import io.trijet.tools.exit.Failure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// A temporary Trijet cluster with one shard, and access to its files, heap and retention. Owned by one thread.
record MeasuredNodes(TemporaryCluster cluster, long segmentBytes) implements MeasuredBroker, AutoCloseable {
    static final Duration TIMEOUT = Duration.ofSeconds(60);
    static final Duration POLL = Duration.ofMillis(100);

    /// The longest wait for a deletion, which includes copying the kept messages.
    static final Duration DELETION_TIMEOUT = Duration.ofMinutes(30);

    static MeasuredNodes start(ClusterShape shape, Path parent, long segmentBytes)
            throws Failure, InterruptedException {
        // The scrubber is off, because it would soon bring so small a log back into the cache.
        // Preparing TLS for gRPC would add a constant to the start time.
        var settings = Map.of(
                "segment-size",
                Long.toString(segmentBytes),
                "grpc-listen",
                "none",
                "max-message",
                "24KiB",
                "scrub-bytes-per-second",
                "0");
        return new MeasuredNodes(TemporaryCluster.start(shape, parent, "trijet-aged-", settings), segmentBytes);
    }

    List<NodePlan> all() {
        return cluster.plan().nodes();
    }

    @Override
    public String brokerName() {
        return cluster.plan().firstBrokerName();
    }

    private Leaders.Leader awaitLeader() throws Failure, InterruptedException {
        requireAlive();
        return cluster.leaders().await(brokerName(), -1, TIMEOUT).orElseThrow(() -> failure("there is no leader"));
    }

    NodePlan leader() throws Failure, InterruptedException {
        return awaitLeader().node();
    }

    NodePlan follower() throws Failure, InterruptedException {
        return all().get((all().indexOf(leader()) + 1) % all().size());
    }

    /// Waits until all replicas are in sync, and lets the preferred leader lead, so that it does not take over
    /// during a measurement.
    void settle() throws Failure, InterruptedException {
        cluster.awaitSettled();
        transferTo(all().getFirst());
    }

    void transferTo(NodePlan next) throws Failure, InterruptedException {
        Polling.retry(TIMEOUT, POLL, () -> {
            try {
                var leader = leader();
                if (!leader.equals(next)) cluster.http().transfer(leader, brokerName(), next.name(), TIMEOUT);
            } catch (IOException | NodeApiClient.Rejected e) {
                throw new Failure(ExitCode.NO, "a leadership transfer failed: " + e.getMessage(), "", e);
            }
        });
    }

    @Override
    public long term() throws Failure, InterruptedException {
        return awaitLeader().term();
    }

    @Override
    public List<Address> addresses() throws Failure, InterruptedException {
        return Stream.concat(Stream.of(leader()), all().stream())
                .distinct()
                .map(node -> Address.parse(node.brokerAddress()))
                .toList();
    }

    @Override
    public List<Long> pids() {
        return all().stream().map(node -> cluster.process(node).pid()).toList();
    }

    /// Returns the leader's view of the shard.
    ShardReport shard() throws Failure, InterruptedException {
        return shard(leader());
    }

    ShardReport shard(NodePlan node) throws Failure, InterruptedException {
        Call<Optional<ShardReport>, Failure> query = () -> {
            requireAlive();
            return cluster.replication(node).flatMap(report -> report.shard(brokerName()));
        };
        return Polling.poll(TIMEOUT, POLL, query, Optional::isPresent)
                .orElseThrow(() -> failure(node.name() + " does not respond"));
    }

    private void requireAlive() throws Failure {
        for (var node : all()) {
            if (cluster.process(node).isAlive()) continue;
            throw failure(
                    node.name() + " exited with code " + cluster.process(node).exitCode());
        }
    }

    private static Failure failure(String message) {
        return new Failure(ExitCode.NO, message, "");
    }

    /// Runs an activity. If it fails, the nodes' logs outlive the cluster, and the error names their directory.
    void keepLogsOnFailure(PacedProducer.Activity activity) throws Failure, InterruptedException {
        try {
            activity.run();
        } catch (Failure | IOException e) {
            var logs = TemporaryCluster.place(Path.of(System.getProperty("java.io.tmpdir")), "trijet-aged-logs-");
            cluster.keepLogsIn(logs);
            throw new Failure(
                    ExitCode.NO, "the benchmark failed: " + e.getMessage(), "the nodes' logs are in " + logs, e);
        }
    }

    /// Returns a directory of a node's shard, such as `log`.
    Path directory(NodePlan node, String name) {
        return node.data().resolve("group-0").resolve(name);
    }

    int entryCount(NodePlan node, String directory) {
        var names = directory(node, directory).toFile().list();
        return names == null ? 0 : names.length;
    }

    Path segmentAt(NodePlan node, long position) {
        return directory(node, "log").resolve(String.format(Locale.ROOT, "%020d", position - position % segmentBytes));
    }

    /// Evicts all but the segments that are being written, which a running node has in memory.
    @Override
    public void evict() throws Failure, IOException, InterruptedException {
        long end = shard().end();
        for (var node : all()) {
            var pid = List.of(cluster.process(node).pid());
            var active = segmentAt(node, end);
            CacheEviction.evict(directory(node, "log"), file -> file.compareTo(active) < 0, pid);
            for (var name : List.of("kept", "queues", "keys"))
                if (Files.exists(directory(node, name))) CacheEviction.evict(directory(node, name), _ -> true, pid);
        }
    }

    /// Lowers `retention-size` so that the segments below `position`, which is the start of one, expire.
    void expireBelow(long position) throws Failure, IOException, InterruptedException {
        setRetentionSize(Long.toString(shard().end() - position + segmentBytes / 2));
    }

    /// Waits until every node has deleted its log below `position`, and lifts the limit on its size.
    void awaitDeleted(long position) throws Failure, IOException, InterruptedException {
        for (var node : all())
            await("the deletion of old segments", POLL, () -> !Files.exists(segmentAt(node, position - 1)));
        setRetentionSize("1024TiB");
    }

    void await(String what, Duration pause, Call<Boolean, Failure> condition) throws Failure, InterruptedException {
        boolean isMet = Polling.until(DELETION_TIMEOUT, pause, () -> {
            requireAlive();
            return condition.run();
        });
        if (!isMet)
            throw failure("gave up waiting for " + what + " after " + DELETION_TIMEOUT.toMinutes() + " minutes");
    }

    private void setRetentionSize(String size) throws Failure, IOException, InterruptedException {
        try {
            cluster.http().post(leader(), "/v1/config", Map.of("set", Map.of("retention-size", size)), TIMEOUT);
        } catch (NodeApiClient.Rejected e) {
            throw new IOException("retention-size " + size + " was rejected: " + e.getMessage(), e);
        }
    }

    double liveHeapMebibytes(NodePlan node) throws IOException, InterruptedException {
        return LiveHeap.bytes(cluster.process(node).pid()) / AgedReport.MIB;
    }

    @Override
    public void close() {
        cluster.close();
    }
}
