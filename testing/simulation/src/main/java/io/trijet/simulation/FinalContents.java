// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.environment.NodeId;
import io.trijet.simulation.checker.QueueId;
import io.trijet.simulation.checker.ReplicaContents;
import io.trijet.simulation.checker.Violation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/// Contents of every replica at the end of a run, read twice: over the wire while the members run,
/// and from their disks once they are stopped.
final class FinalContents {
    private static final long READ_NANOS = 300 * RunPlan.SECOND;

    private final SimulatedCluster cluster;
    private final List<ReplicaContents> pulled = new ArrayList<>();

    FinalContents(SimulatedCluster cluster) {
        this.cluster = cluster;
    }

    void pull(List<QueueId> queues, LivenessChecks demands, Consumer<Violation> violated) {
        var reader = new SimulatedClient(cluster, new NodeId("reader"));
        var left = new int[1];
        List<String> failures = new ArrayList<>();
        for (var member : cluster.members()) {
            var contents = new ReplicaContents(member.id() + " (pulled)");
            pulled.add(contents);
            for (var queue : queues) {
                left[0]++;
                new QueueReader(reader, member, queue, contents, why -> {
                            left[0]--;
                            if (!why.isEmpty()) failures.add(why);
                        })
                        .start();
            }
        }
        demands.await("every replica can be read", READ_NANOS, () -> left[0] == 0);
        for (var failure : failures)
            violated.accept(new Violation("every replica can be read", failure + ": " + MemberStates.of(cluster)));
        var searches = new FinalKeySearches(reader, violated);
        for (int number = 0; number < pulled.size(); number++)
            searches.start(cluster.members().get(number), pulled.get(number));
        demands.await("searches by key end", READ_NANOS, searches::areDone);
    }

    /// Returns each replica's contents as read from disk, followed by the contents that were pulled. For a topic
    /// with a longer retention, the latter include messages that are no longer in the logs.
    List<ReplicaContents> read(Map<String, Long> starts, RetentionPlan keeping) {
        List<ReplicaContents> replicas = new ArrayList<>();
        for (var member : cluster.members()) replicas.add(LogDump.of(member, SimulatedLoad.TOPIC, starts::get));
        for (int i = 0; i < pulled.size(); i++) {
            pulled.get(i).logDigest(replicas.get(i).logDigest());
            // Retention may have deleted more since the pull.
            if (!keeping.isTopicKept()) replicas.get(i).starts().forEach(pulled.get(i)::setLogStart);
            if (keeping.isTopicSized()) pulled.get(i).setTopicStarts();
        }
        replicas.addAll(pulled);
        return replicas;
    }

    /// Returns the highest log start position among the replicas of each shard.
    Map<String, Long> latestStarts() {
        Map<String, Long> latest = new TreeMap<>();
        for (var member : cluster.members()) {
            var starts = LogDump.starts(member);
            for (int number = 0; number < starts.size(); number++)
                latest.merge(cluster.shards().get(number), starts.get(number), Math::max);
        }
        return latest;
    }
}
