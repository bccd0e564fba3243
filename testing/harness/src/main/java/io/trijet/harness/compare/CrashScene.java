// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.compare;

import io.trijet.harness.cluster.ClusterException;
import io.trijet.harness.evidence.Acknowledged;
import io.trijet.harness.evidence.Proof;
import io.trijet.harness.evidence.ReadBack;
import io.trijet.harness.peer.RocketMqCluster;
import io.trijet.harness.peer.RocketMqPlan;
import io.trijet.harness.peer.RocketMqPlan.Broker;
import io.trijet.tools.exit.Failure;
import java.io.IOException;
import java.util.List;
import java.util.Set;

/// A cluster whose leader is to be killed under traffic: what `CrashPass` needs of it, whoever made it. `N` is one of
/// its nodes.
interface CrashScene<N> {
    /// How it is said that the operator started the dead node: its name and `again` follow.
    String STARTED = "started ";

    /// As the official client wants them.
    String nameServers();

    /// Waits until every node that could lead knows the topic. In ours a topic that was made is in the log.
    default void awaitTopic(String topic) throws ClusterException, InterruptedException {}

    /// Who leads the first group, waiting for one.
    N leader() throws ClusterException, InterruptedException;

    Set<String> groupsLedBy(N node) throws InterruptedException;

    /// The addresses of all others, which may take over.
    List<String> addressesBeside(N node);

    /// SIGKILL.
    void kill(N node) throws InterruptedException;

    /// Does what an operator would do about a dead leader that nobody replaces.
    Help help(N node) throws ClusterException, InterruptedException;

    /// Starts the node if it is still dead, and waits until everyone is in sync again.
    void bringBack(N node) throws ClusterException, InterruptedException;

    /// Looks for everything acknowledged.
    Proof find(String topic, List<Acknowledged> acknowledged) throws Failure, IOException, InterruptedException;

    /// Action of the operator, in words, and the addresses that should take messages afterwards.
    record Help(String did, List<String> addresses) {
        public Help {
            addresses = List.copyOf(addresses);
        }
    }

    /// Apache RocketMQ without a controller: a slave is never promoted, so the operator starts the dead master
    /// again. The master of the end is read, as consumers would.
    record PeerScene(RocketMqCluster cluster) implements CrashScene<Broker> {
        @Override
        public String nameServers() {
            return cluster.addresses();
        }

        @Override
        public void awaitTopic(String topic) throws ClusterException, InterruptedException {
            cluster.awaitTopic(topic);
        }

        @Override
        public Broker leader() throws ClusterException, InterruptedException {
            cluster.awaitSettled();
            return master();
        }

        private Broker master() throws ClusterException {
            return cluster.master()
                    .orElseThrow(
                            () -> new ClusterException("RocketMQ has no master", "is the machine busy? try again"));
        }

        @Override
        public Set<String> groupsLedBy(Broker node) {
            return Set.of(RocketMqPlan.GROUP);
        }

        @Override
        public List<String> addressesBeside(Broker node) {
            return cluster.plan().brokers().stream()
                    .filter(broker -> !broker.equals(node))
                    .map(cluster.plan()::address)
                    .toList();
        }

        @Override
        public void kill(Broker node) throws InterruptedException {
            cluster.kill(node);
        }

        @Override
        public Help help(Broker node) throws ClusterException, InterruptedException {
            cluster.restart(node);
            return new Help(
                    STARTED + node.name() + " again", List.of(cluster.plan().address(node)));
        }

        @Override
        public void bringBack(Broker node) throws ClusterException, InterruptedException {
            if (!cluster.isAlive(node)) cluster.restart(node);
            cluster.awaitSettled();
        }

        @Override
        public Proof find(String topic, List<Acknowledged> acknowledged)
                throws ClusterException, IOException, InterruptedException {
            var master = master();
            var replica = new ReadBack.Replica(
                    master.name(), nameServers(), cluster.plan().address(master));
            return Proof.of(replica, topic, acknowledged);
        }
    }
}
