// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.cluster.config.Limit;
import io.trijet.environment.NodeId;
import io.trijet.protocol.body.GroupConfig;
import io.trijet.simulation.checker.ClientCall;
import io.trijet.simulation.checker.ClientHistory;
import io.trijet.simulation.checker.QueueId;
import io.trijet.simulation.checker.ReplicaContents;
import io.trijet.simulation.checker.RestoredClusterCheck;
import io.trijet.simulation.checker.Violation;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// A cluster other than the one that a run injects faults into: restored from its backup, or created with its
/// configuration. It gets a producer, and must serve all messages that it is required to have.
final class OtherCluster {
    private static final long TIMEOUT_NANOS = 120 * RunPlan.SECOND;

    private final SimulatedCluster cluster;
    private final String name;
    private final Consumer<Violation> violated;
    private final LivenessChecks demands;
    private final ClientHistory history = new ClientHistory();
    private final SimulatedProducer producer;
    private int clients;

    /// Wraps a cluster. `name` identifies it in violation messages.
    OtherCluster(SimulatedCluster cluster, String name, Consumer<Violation> violated) {
        this.cluster = cluster;
        this.name = name;
        this.violated = violated;
        demands = new LivenessChecks(cluster);
        producer = new SimulatedProducer(client(), SimulatedLoad.TOPIC, history);
    }

    private SimulatedClient client() {
        return new SimulatedClient(cluster, new NodeId(name + clients++));
    }

    /// Starts the formatted nodes, and waits for leaders.
    void start() {
        cluster.start();
        new SimulatedOperator(cluster).start();
        demands.await("the " + name + " cluster forms", TIMEOUT_NANOS, cluster::hasLeaders);
    }

    /// Creates the topic where it is missing, and starts the producer.
    void startLoad() {
        var plan = cluster.plan();
        var setup = new TopicSetup(
                client(),
                List.of(SimulatedLoad.TOPIC),
                plan.keeping().topicAttributes(),
                plan.queues(),
                Stream.of(GroupConfig.named("readers")));
        setup.start();
        demands.await("the " + name + " cluster gets its topic", TIMEOUT_NANOS, setup::isDone);
        producer.start();
        demands.await("the " + name + " cluster acknowledges", TIMEOUT_NANOS, () -> producer.acknowledged() > 0);
    }

    void stopLoad() {
        producer.stop();
        demands.await("the producer of the " + name + " cluster finishes", TIMEOUT_NANOS, producer::isIdle);
    }

    /// Checks that every replica serves the messages `inherited` from a backup, and all messages that this cluster
    /// has acknowledged.
    void check(List<ClientCall.Send> inherited) {
        demands.await(
                "the replicas of the " + name + " cluster become equal",
                TIMEOUT_NANOS,
                new Convergence(cluster)::logsEndTogether);
        var owed = Stream.concat(inherited.stream(), history.acknowledged()).toList();
        var queues = owed.stream().map(ClientCall.Send::queue).distinct().toList();
        var keeping = cluster.plan().keeping();
        boolean isDeleting = keeping.isTopicKept() ? keeping.isTopicSized() : keeping.isShort();
        var check = "the " + name + " cluster serves what it owes";
        for (var member : cluster.members())
            RestoredClusterCheck.check(
                    owed,
                    read(member, queues, owed.size(), check),
                    isDeleting,
                    what -> violated.accept(new Violation(check, what)));
    }

    private ReplicaContents read(SimulatedMember member, List<QueueId> queues, int sendCount, String check) {
        var reader = client();
        var served = new ReplicaContents(member.id().name());
        var outcomes = new ArrayList<String>();
        for (var queue : queues) new QueueReader(reader, member, queue, served, outcomes::add).start();
        int askedCount = cluster.sizes().raised(reader.self(), Limit.MAX_PULL_MESSAGES);
        long keptNanos = new BacklogDeadlines(cluster).ofKeptPulls(sendCount, askedCount);
        demands.await(check, TIMEOUT_NANOS + keptNanos, () -> outcomes.size() == queues.size());
        for (var why : outcomes) if (!why.isEmpty()) violated.accept(new Violation(check, why));
        return served;
    }

    void stop() {
        for (var member : cluster.members()) {
            member.holdDown();
            member.machine().kill();
        }
    }
}
