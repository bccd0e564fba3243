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
import io.trijet.tools.exit.Failure;
import java.io.IOException;
import java.util.List;
import java.util.Set;

/// A cluster whose leader is to be killed under load: the operations that `CrashPass` needs, for any product.
public interface CrashScene {
    /// The prefix of the message `started n0 again`, which says that the simulated operator restarted the killed
    /// node.
    String STARTED = "started ";

    /// Returns the name server addresses, in the official client's format.
    String nameServers();

    /// Creates a topic, and waits until every node that could become leader knows it.
    void createTopic(String topic, int queues) throws Failure, InterruptedException;

    /// Sends SIGKILL to the leader of the first shard.
    Death killLeader() throws ClusterException, IOException, InterruptedException;

    /// Intervenes as an operator would when a dead leader is not replaced automatically.
    Intervention intervene() throws ClusterException, IOException, InterruptedException;

    /// Restarts the killed node if it is still down, and verifies that every acknowledged message is stored.
    VerificationResult verifyMessages(String topic, List<Acknowledged> acknowledged)
            throws Failure, IOException, InterruptedException;

    /// A killed leader: the time of the kill, the shards that it led, and the addresses of the nodes that may take
    /// over.
    record Death(long atNanos, Set<String> brokerNames, List<String> others) {}

    /// A description of the operator's action, and the addresses that should accept messages afterwards.
    record Intervention(String did, List<String> addresses) {
        static Intervention started(String node, String address) {
            return new Intervention(STARTED + node + " again", List.of(address));
        }
    }

    /// The crash test on a Trijet cluster. The operator promotes another node, and verification reads every
    /// replica.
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
        public Intervention intervene() throws ClusterException, IOException, InterruptedException {
            var dead = trial.last().node();
            var promoted = trial.scene().promoteAnother(dead);
            if (promoted.isPresent()) return new Intervention("promoted " + promoted.get(), others());
            trial.play("heal");
            return Intervention.started(dead.name(), dead.brokerAddress());
        }

        @Override
        public VerificationResult verifyMessages(String topic, List<Acknowledged> acknowledged)
                throws Failure, IOException, InterruptedException {
            return trial.verify(topic, acknowledged);
        }
    }

    /// The crash test on an Apache RocketMQ cluster. Without a controller RocketMQ cannot promote a slave, so the
    /// simulated operator restarts the dead master. Messages are verified only on the master, which is where
    /// consumers read them.
    record PeerScene(RocketMqCluster cluster) implements CrashScene {
        @Override
        public String nameServers() {
            return cluster.addresses();
        }

        @Override
        public void createTopic(String topic, int queues) throws Failure, InterruptedException {
            cluster.createTopic(topic, queues);
        }

        @Override
        public Death killLeader() throws ClusterException, InterruptedException {
            var master = cluster.awaitSettled();
            var others = cluster.plan().otherAddresses(master);
            var death = new Death(System.nanoTime(), Set.of(RocketMqPlan.BROKER_NAME), others);
            cluster.kill(master);
            return death;
        }

        private List<Broker> dead() {
            return cluster.plan().brokers().stream()
                    .filter(broker -> !cluster.isAlive(broker))
                    .toList();
        }

        @Override
        public Intervention intervene() throws ClusterException, InterruptedException {
            var dead = dead().getFirst();
            cluster.restart(dead);
            return Intervention.started(dead.name(), cluster.plan().address(dead));
        }

        @Override
        public VerificationResult verifyMessages(String topic, List<Acknowledged> acknowledged)
                throws ClusterException, IOException, InterruptedException {
            for (var broker : dead()) cluster.restart(broker);
            var master = cluster.awaitSettled();
            return VerificationResult.of(
                    new ReadBack.Replica(
                            master.name(), nameServers(), cluster.plan().address(master)),
                    topic,
                    acknowledged);
        }
    }
}
