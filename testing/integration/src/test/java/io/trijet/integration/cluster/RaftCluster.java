// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.api.answer.NodeAccount;
import io.trijet.api.answer.NodeAccount.GroupAccount;
import io.trijet.environment.Address;
import io.trijet.harness.cluster.ClusterDirectory;
import io.trijet.harness.cluster.ClusterException;
import io.trijet.harness.cluster.ClusterMode;
import io.trijet.harness.cluster.ClusterPlan;
import io.trijet.harness.cluster.ClusterShape;
import io.trijet.harness.cluster.NodeApiClient;
import io.trijet.harness.cluster.NodeCommand;
import io.trijet.harness.cluster.NodePlan;
import io.trijet.harness.cluster.NodeProcess;
import io.trijet.harness.cluster.PeerAddresses;
import io.trijet.harness.cluster.TemporaryCluster;
import io.trijet.harness.evidence.Acknowledged;
import io.trijet.harness.evidence.Proof;
import io.trijet.harness.failover.RestartableNodes;
import io.trijet.harness.failover.TermLeaders;
import io.trijet.harness.workload.SendingApplication;
import io.trijet.protocol.Permission;
import io.trijet.protocol.body.GroupConfig;
import io.trijet.protocol.json.JsonObject;
import io.trijet.tools.cluster.RollingRestart;
import io.trijet.tools.wire.ClusterAdmin;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/// Three nodes or more in mode `raft`: who leads which group, what is done to them, and the proof in the end.
public final class RaftCluster implements AutoCloseable {
    private static final int NODES = 3;
    private static final Duration HANDS_OVER_WITHIN = Duration.ofSeconds(10);
    private static final Duration POLL = Duration.ofMillis(50);

    private final TemporaryCluster cluster;
    private final TermLeaders leaders = new TermLeaders();

    /// Leader of a broker name, and its term.
    public record Leader(NodePlan node, long term) {}

    private RaftCluster(TemporaryCluster cluster) {
        this.cluster = cluster;
    }

    public static RaftCluster start(int groups) throws Exception {
        return start(groups, TestCluster.nodeCommand());
    }

    /// With nodes that are started in a way of their own.
    public static RaftCluster start(int groups, NodeCommand command) throws Exception {
        return start(groups, command, Map.of());
    }

    /// With further keys in the nodes' configuration.
    public static RaftCluster start(int groups, NodeCommand command, Map<String, String> settings) throws Exception {
        return start(NODES, groups, command, settings);
    }

    /// Each node leads a broker name.
    public static RaftCluster startWithNodes(int nodes) throws Exception {
        return start(nodes, nodes, TestCluster.nodeCommand(), Map.of());
    }

    private static RaftCluster start(int nodes, int groups, NodeCommand command, Map<String, String> settings)
            throws Exception {
        var shape = new ClusterShape(ClusterMode.RAFT, nodes, groups, ClusterPlan.Flush.SYNC);
        var below = Path.of(System.getProperty("java.io.tmpdir"));
        var wish = new TemporaryCluster.Wish(shape, below, "trijet-test-", PeerAddresses.direct(), settings);
        var started = new RaftCluster(TemporaryCluster.start(wish, command));
        try {
            if (groups > 1) started.spreadLeaders();
            return started;
        } catch (RuntimeException e) {
            started.close();
            throw e;
        }
    }

    public ClusterPlan plan() {
        return cluster.plan();
    }

    public void createTopic(String topic, int queues) throws Exception {
        admin().createTopic(topic, queues, Permission.READ_WRITE);
    }

    /// A consumer group that gets a failed message again so many times.
    public void createGroup(String group, int mostRetries, boolean isOrdered) throws Exception {
        var settings = JsonObject.builder()
                .put("retryMaxTimes", mostRetries)
                .put("consumeMessageOrderly", isOrdered)
                .build();
        admin().createGroup(GroupConfig.named(group).with(settings));
    }

    private ClusterAdmin admin() {
        return new ClusterAdmin(List.of(Address.parse(plan().nodes().getFirst().namesrvAddress())));
    }

    // ---- Who leads

    /// The leader as of now, once there is one.
    public Leader leader(String group) {
        return awaitLeaderAfter(group, 0);
    }

    /// The leader of a later term than `before`'s.
    public Leader awaitLeaderAfter(String group, Leader before) {
        return awaitLeaderAfter(group, before.term());
    }

    private Leader awaitLeaderAfter(String group, long term) {
        return Awaitility.await("a leader of " + group + " after term " + term)
                .atMost(TestCluster.PATIENCE)
                .pollInterval(POLL)
                .until(() -> leaderAfter(group, term), Optional::isPresent)
                .orElseThrow();
    }

    private Optional<Leader> leaderAfter(String group, long term) throws InterruptedException {
        for (var node : plan().nodes()) {
            for (var row : groups(node)) {
                var leader = leading(node, row, group).filter(led -> led.term() > term);
                if (leader.isPresent()) return leader;
            }
        }
        return Optional.empty();
    }

    /// What a row of the node's `/v1/replication` says of its leading the group.
    static Optional<Leader> leading(NodePlan node, GroupAccount row, String group) {
        return row.group().equals(group) && row.leads() ? Optional.of(new Leader(node, row.term())) : Optional.empty();
    }

    /// What the node says of its groups; nothing if it does not answer.
    private List<GroupAccount> groups(NodePlan node) throws InterruptedException {
        var groups = cluster.replication(node).map(NodeAccount::groups).orElse(List.of());
        for (var group : groups) leaders.note(node.name(), group);
        return groups;
    }

    /// Waits until the node counts in every group.
    public void awaitVoter(NodePlan node) {
        Awaitility.await(node.name() + " to be admitted")
                .atMost(TestCluster.PATIENCE)
                .pollInterval(POLL)
                .until(() -> groups(node).stream()
                                .map(GroupAccount::role)
                                .filter(role -> role.equals("follower") || role.equals("leader"))
                                .count()
                        == plan().groups().size());
    }

    // ---- What is done to nodes

    public NodeProcess process(NodePlan node) {
        return cluster.process(node);
    }

    public void kill(NodePlan node) throws InterruptedException {
        process(node).kill();
    }

    /// The disk of a dead node is gone.
    public void loseDisk(NodePlan node) throws IOException {
        TestCluster.deleteTree(node.data());
    }

    /// The same, and a fresh one is formatted for it.
    public void wipe(NodePlan node) throws Exception {
        loseDisk(node);
        var formatted = new ClusterDirectory(cluster.path()).prepare(plan(), TestCluster.nodeCommand());
        assertThat(formatted).containsExactly(node);
    }

    public void restartAll() throws Exception {
        new RollingRestart<>(new RestartableNodes(cluster), _ -> {}).run();
    }

    /// Everyone is running and in sync, and the leaders are spread, whatever was done to them.
    public void bringBack() throws ClusterException, InterruptedException {
        for (var node : plan().nodes()) {
            if (process(node).state() == NodeProcess.State.PAUSED) process(node).resume();
            if (!process(node).isAlive()) cluster.restart(node);
        }
        for (var node : plan().nodes()) cluster.awaitReady(node);
        cluster.awaitSettled();
        spreadLeaders();
    }

    /// Gives each group to the node that is preferred to lead it. After a start one node may lead all: its death
    /// would then fail a client's sends until its next route poll.
    private void spreadLeaders() {
        for (int i = 0; i < plan().groups().size(); i++)
            awaitLedBy(plan().groups().get(i), plan().nodes().get(i));
    }

    private void awaitLedBy(String group, NodePlan preferred) {
        Awaitility.await(group + " to be led by " + preferred.name())
                .atMost(TestCluster.PATIENCE)
                .pollDelay(Duration.ZERO)
                .pollInterval(POLL)
                .ignoreExceptionsInstanceOf(NodeApiClient.Refused.class)
                .until(() -> {
                    var leader = leader(group).node();
                    if (leader.equals(preferred)) return true;
                    cluster.http().transfer(leader, group, preferred.name(), HANDS_OVER_WITHIN);
                    return false;
                });
    }

    // ---- The proof

    /// With everyone back: nothing acknowledged is lost, misplaced or out of order on any replica, all hold the
    /// same bytes, and no term had two leaders.
    public void requireSound(String topic, List<Acknowledged> acknowledged) throws Exception {
        for (var node : plan().nodes()) assertThat(groups(node)).isNotEmpty();
        requireSound(Proof.of(plan(), cluster.http(), topic, acknowledged), leaders);
    }

    static void requireSound(Proof proof, TermLeaders leaders) {
        assertThat(proof.lost()).as("lost").isZero();
        assertThat(proof.outOfOrder()).as("out of order").isZero();
        assertThat(proof.replicasIdentical()).as("replicas are identical").isTrue();
        assertThat(leaders.contested()).as("terms with two leaders").isEmpty();
    }

    /// The same for all that was sent.
    public void requireSound(String topic, SendingApplication... traffic) throws Exception {
        requireSound(
                topic,
                Stream.of(traffic).flatMap(one -> one.acknowledged().stream()).toList());
    }

    @Override
    public void close() {
        cluster.close();
    }
}
