// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.compare;

import io.trijet.harness.cluster.ClusterException;
import io.trijet.harness.cluster.NodePlan;
import io.trijet.harness.evidence.Acknowledged;
import io.trijet.harness.evidence.ReadBack;
import io.trijet.harness.evidence.VerificationResult;
import io.trijet.harness.peer.RocketMqCluster;
import io.trijet.harness.peer.RocketMqPlan;
import io.trijet.harness.peer.RocketMqPlan.Broker;
import io.trijet.harness.trial.Trial;
import io.trijet.protocol.Permission;
import io.trijet.tools.cli.Connections;
import io.trijet.tools.exit.Failure;
import java.io.IOException;
import java.util.List;
import java.util.Set;

/// A cluster whose leader is to be killed under load: the operations that `CrashPass` needs, for any product.
public interface CrashScene {
    /// How it is said that the operator started the dead node: its name and `again` follow.
    String STARTED = "started ";

    /// As the official client wants them.
    String nameServers();

    /// Returns when every node that could lead knows the topic.
    void createTopic(String topic, int queues) throws Failure, InterruptedException;

    /// Sends SIGKILL to the leader of the first broker name.
    Death killLeader() throws ClusterException, IOException, InterruptedException;

    /// Does what an operator would do about a dead leader that nobody replaces.
    Help help() throws ClusterException, IOException, InterruptedException;

    /// Starts the node if it is still dead, and looks for everything acknowledged.
    VerificationResult prove(String topic, List<Acknowledged> acknowledged)
            throws Failure, IOException, InterruptedException;

    /// When the leader died, which broker names it led, and the addresses of the others, which may take over.
    record Death(long atNanos, Set<String> brokerNames, List<String> others) {}

    /// Action of the operator, in words, and the addresses that should take messages afterwards.
    record Help(String did, List<String> addresses) {
        static Help started(String node, String address) {
            return new Help(STARTED + node + " again", List.of(address));
        }
    }

    /// Trijet: the operator promotes another node, and every replica is read.
    record OwnScene(Trial trial) implements CrashScene {
        @Override
        public String nameServers() {
            return trial.plan().namesrvAddresses();
        }

        @Override
        public void createTopic(String topic, int queues) throws Failure, InterruptedException {
            trial.createTopic(topic, queues);
        }

        @Override
        public Death killLeader() throws ClusterException, IOException, InterruptedException {
            trial.play("settle, kill leader");
            return new Death(trial.last().atNanos(), trial.last().led().keySet(), others());
        }

        private List<String> others() {
            return trial.plan().others(trial.last().node()).stream()
                    .map(NodePlan::brokerAddress)
                    .toList();
        }

        @Override
        public Help help() throws ClusterException, IOException, InterruptedException {
            var dead = trial.last().node();
            var promoted = trial.scene().promoteAnother(dead);
            if (promoted.isPresent()) return new Help("promoted " + promoted.get(), others());
            trial.play("heal");
            return Help.started(dead.name(), dead.brokerAddress());
        }

        @Override
        public VerificationResult prove(String topic, List<Acknowledged> acknowledged)
                throws Failure, IOException, InterruptedException {
            return trial.prove(topic, acknowledged);
        }
    }

    /// Apache RocketMQ without a controller: a slave is never promoted, so the operator starts the dead master
    /// again. The master of the end is read, as consumers would.
    record PeerScene(RocketMqCluster cluster) implements CrashScene {
        @Override
        public String nameServers() {
            return cluster.addresses();
        }

        @Override
        public void createTopic(String topic, int queues) throws Failure, InterruptedException {
            Connections.admin(nameServers()).createTopic(topic, queues, Permission.READ_WRITE);
            cluster.awaitTopic(topic);
        }

        private Broker master() throws ClusterException, InterruptedException {
            cluster.awaitSettled();
            return cluster.master()
                    .orElseThrow(() ->
                            new ClusterException("RocketMQ has no master", "the machine may be overloaded; retry"));
        }

        @Override
        public Death killLeader() throws ClusterException, InterruptedException {
            var master = master();
            var others = cluster.plan().brokers().stream()
                    .filter(broker -> !broker.equals(master))
                    .map(cluster.plan()::address)
                    .toList();
            var death = new Death(System.nanoTime(), Set.of(RocketMqPlan.GROUP), others);
            cluster.kill(master);
            return death;
        }

        private List<Broker> dead() {
            return cluster.plan().brokers().stream()
                    .filter(broker -> !cluster.isAlive(broker))
                    .toList();
        }

        @Override
        public Help help() throws ClusterException, InterruptedException {
            var dead = dead().getFirst();
            cluster.restart(dead);
            return Help.started(dead.name(), cluster.plan().address(dead));
        }

        @Override
        public VerificationResult prove(String topic, List<Acknowledged> acknowledged)
                throws ClusterException, IOException, InterruptedException {
            for (var broker : dead()) cluster.restart(broker);
            var master = master();
            return VerificationResult.of(
                    new ReadBack.Replica(
                            master.name(), nameServers(), cluster.plan().address(master)),
                    topic,
                    acknowledged);
        }
    }
}
