// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.broker.node.ReplicaProbe;
import io.trijet.replication.Leadership;
import io.trijet.shard.view.NodeView;
import java.util.Optional;
import java.util.function.Function;

/// Reads the replicas of one member for checkers, operators and tests. It never refreshes the view on which the node
/// acts, and schedules nothing, so reading does not change the run.
final class ReplicaReader {
    private final SimulatedMember member;
    private boolean readsPublished;

    ReplicaReader(SimulatedMember member) {
        this.member = member;
    }

    /// Sets whether `view` and `leadership` return the node's last published view, which is up to half a second
    /// old. That suits directed tests, which poll after every event until the node itself has seen a change.
    void readsPublished(boolean published) {
        readsPublished = published;
    }

    Optional<NodeView.ShardView> view(String shard) {
        return readsPublished
                ? member.broker().flatMap(broker -> broker.view(shard))
                : probe(shard, ReplicaProbe::view);
    }

    Optional<Leadership> leadership(String shard) {
        return readsPublished
                ? view(shard).map(view -> view.replication().leadership())
                : positions(shard).map(ReplicaProbe.Positions::leadership);
    }

    Optional<ReplicaProbe.Positions> positions(String shard) {
        return probe(shard, ReplicaProbe::positions);
    }

    boolean hasPendingTransactions(String shard) {
        return probe(shard, ReplicaProbe::pendingTransactionCount).orElse(0L) > 0;
    }

    private <T> Optional<T> probe(String shard, Function<ReplicaProbe, T> reader) {
        var probe = member.broker().flatMap(broker -> broker.probe(shard));
        return probe.map(found -> member.machine().lane(shard).read(() -> reader.apply(found)));
    }
}
