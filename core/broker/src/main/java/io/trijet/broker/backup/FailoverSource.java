// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.backup;

import io.trijet.environment.Clock;
import io.trijet.storage.kept.KeptFetchRequest;
import io.trijet.storage.kept.KeptFetchResponse;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeSet;
import java.util.function.Consumer;

/// Reads a cluster through any of its nodes. A node that does not respond, or does not yet have the requested data, is
/// skipped; if no node can respond, they are retried until the timeout.
public final class FailoverSource implements ClusterSource {
    private static final Duration PAUSE = Duration.ofMillis(300);

    private final List<SourceNode> nodes;
    private final WaitPolicy waitPolicy;
    private final boolean needsLeader;

    /// The index of the node that responded last, which is tried first.
    private int current;

    /// The cluster id of each node that has reported one.
    private final Map<SourceNode, String> clusterIds = new HashMap<>();

    /// The expected cluster id, taken from the first node that responded.
    private Optional<String> clusterId = Optional.empty();

    /// The policy for retrying while no node can serve a request. `limit` is the timeout, and `whenWaiting`
    /// receives an explanation when the wait starts.
    public record WaitPolicy(Duration limit, Clock clock, Pause pause, Consumer<String> whenWaiting) {}

    /// Blocks the caller for a while.
    public interface Pause {
        void of(Duration time) throws IOException;
    }

    private interface Request<T> {
        /// Sends the request to `node`. An `IOException` means that another node should be tried, and gives the
        /// reason.
        T to(SourceNode node) throws IOException;
    }

    /// Creates a source. If `needsLeader` is false, it returns whatever data the nodes have, however stale.
    public FailoverSource(List<? extends SourceNode> nodes, WaitPolicy waitPolicy, boolean needsLeader) {
        this.nodes = List.copyOf(nodes);
        this.waitPolicy = waitPolicy;
        this.needsLeader = needsLeader;
    }

    @Override
    public Cluster cluster() throws IOException {
        return callWithFailover(SourceNode::cluster);
    }

    @Override
    public OptionalLong confirmedEnd(String shard) throws IOException {
        if (!needsLeader) return OptionalLong.empty();
        return callWithFailover(node -> switch (node.confirmedEnd(shard)) {
            case ConfirmedEnd.At(long position) -> OptionalLong.of(position);
            case ConfirmedEnd.Unsupported() -> OptionalLong.empty();
            case ConfirmedEnd.NoLeader() ->
                throw new IOException(node.address() + " cannot reach a leader of " + shard
                        + " that can commit, so it may lack acknowledged messages: start the nodes"
                        + " that are down, or copy what it has with --without-leader");
        });
    }

    @Override
    public Extent extent(String shard, long end) throws IOException {
        return callWithFailover(node -> {
            var extent = node.extent(shard, end);
            if (extent.safeEnd() < end)
                throw new IOException(node.address() + " has " + shard + " up to position " + extent.safeEnd()
                        + ", but this backup up to " + end + ": start the nodes that are down; if a promotion"
                        + " discarded messages, back up to an empty directory");
            return extent;
        });
    }

    @Override
    public Optional<MemorySegment> records(String shard, long from) throws IOException {
        return callWithFailover(node -> {
            var records = node.records(shard, from);
            if (records.isPresent() && records.get().byteSize() == 0)
                throw new IOException(
                        node.address() + " does not have the log after position " + from + " of " + shard);
            return records;
        });
    }

    @Override
    public KeptFetchResponse kept(String shard, KeptFetchRequest fetch) throws IOException {
        return callWithFailover(node -> node.kept(shard, fetch));
    }

    @Override
    public State state(String shard) throws IOException {
        return callWithFailover(node -> node.state(shard)
                .orElseThrow(() -> new IOException(node.address() + " has no checkpoint of " + shard + " yet")));
    }

    @Override
    public boolean preferNode(int index) {
        if (index >= nodes.size()) return false;
        current = index;
        return true;
    }

    private <T> T callWithFailover(Request<T> request) throws IOException {
        long deadline = waitPolicy.clock.nanos() + waitPolicy.limit.toNanos();
        var reasons = new TreeSet<String>();
        for (boolean isFirst = true; ; isFirst = false) {
            reasons.clear();
            for (int tried = 0; tried < nodes.size(); tried++) {
                try {
                    return request.to(checkCluster(nodes.get(current)));
                } catch (IOException e) {
                    reasons.add(String.valueOf(e.getMessage()));
                }
                current = (current + 1) % nodes.size();
            }
            var why = String.join("\n", reasons);
            if (waitPolicy.clock.nanos() - deadline >= 0) throw new IOException(why);
            if (isFirst)
                waitPolicy.whenWaiting.accept("waiting up to " + waitPolicy.limit.toSeconds()
                        + " s for a node that can continue the backup:\n" + why);
            waitPolicy.pause.of(PAUSE);
        }
    }

    /// Checks that the node belongs to the expected cluster, and returns it. Nodes of other clusters may run on the
    /// same machine.
    private SourceNode checkCluster(SourceNode node) throws IOException {
        var id = clusterIds.get(node);
        if (id == null) id = node.cluster().id();
        clusterIds.put(node, id);
        if (clusterId.isEmpty()) clusterId = Optional.of(id);
        if (!clusterId.get().equals(id)) throw new IOException(node.address() + " belongs to another cluster");
        return node;
    }
}
