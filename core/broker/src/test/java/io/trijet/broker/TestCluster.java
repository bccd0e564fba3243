// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker;

import io.trijet.broker.node.ReplicationOpener;
import io.trijet.cluster.BrokerMetric;
import io.trijet.cluster.config.LiveSettings;
import io.trijet.cluster.config.NodeConfig;
import io.trijet.cluster.forming.InitialMembers;
import io.trijet.environment.Address;
import io.trijet.environment.Environment;
import io.trijet.environment.NodeId;
import io.trijet.replication.FlushMode;
import io.trijet.replication.Leadership;
import io.trijet.replication.Replication;
import io.trijet.replication.ReplicationMode;
import io.trijet.replication.log.ReplicationParts;
import io.trijet.replication.mode.ReplicationFactory;
import io.trijet.shard.view.NodeView;
import io.trijet.storage.StorageConfig;
import io.trijet.world.SimulatedNetwork;
import io.trijet.world.SimulatedNode;
import io.trijet.world.World;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.IntPredicate;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Broker nodes on simulated machines, formatted as one cluster. Time passes only in `until` and `pass`.
final class TestCluster {
    static final String SHARD = "broker-a";
    private static final long LIMIT = Duration.ofSeconds(30).toNanos();

    final World world;
    final SimulatedNetwork network;
    final List<Node> nodes = new ArrayList<>();
    private final NodeConfig.Settings settings;
    /// Where leaders must be elected it is `ReplicationFactory::open`.
    ReplicationOpener opener = TestCluster::replication;

    /// One machine and the broker that runs on it.
    final class Node {
        final SimulatedNode machine;
        /// Of the process that runs: a new one begins with the settings of its file.
        NodeConfig config;

        /// False: its next process opens the shards that the cluster gets only after `openNewShards`.
        boolean opensNewShards = true;

        /// What its next process gets instead of the machine's environment.
        UnaryOperator<Environment> surroundings = UnaryOperator.identity();

        @Nullable
        BrokerNode broker;

        Node(SimulatedNode machine, NodeConfig config) {
            this.machine = machine;
            this.config = config;
        }

        void start() {
            open();
            broker().start();
            if (opensNewShards) openNewShards();
        }

        void openNewShards() {
            var shards = broker().newShards();
            var lane = machine.lane("opening");
            shards.onDue(() -> lane.post(() -> shards.next().ifPresent(next -> shards.open(next, _ -> {}))));
        }

        /// Builds the broker and does not start it.
        void open() {
            var environment = surroundings.apply(machine.start());
            config = withFirstSettings(config);
            machine.lane(SHARD).run(() -> {
                try {
                    broker = new BrokerNode(config, environment, opener);
                } catch (IOException e) {
                    throw new AssertionError(e);
                }
            });
        }

        BrokerNode broker() {
            var running = broker;
            if (running == null) throw new AssertionError(config.self() + " does not run");
            return running;
        }

        void kill() {
            machine.kill();
            broker = null;
        }

        void cutPower() {
            machine.cutPower();
            broker = null;
        }

        /// Flips a bit of the first place on the disk where this text stands.
        void rot(String text) {
            var wanted = text.getBytes(StandardCharsets.ISO_8859_1);
            for (var directory : machine.disk().tree()) {
                for (var name : directory.names()) {
                    int at = new String(directory.bytes(name), StandardCharsets.ISO_8859_1).indexOf(text);
                    if (at >= 0) {
                        directory.rot(name, at + wanted.length / 2, 1);
                        return;
                    }
                }
            }
            throw new AssertionError("'" + text + "' is nowhere on the disk");
        }

        /// How the node stands now.
        NodeView view() {
            var seen = new ArrayList<NodeView>();
            broker().refreshView(seen::add);
            until(() -> !seen.isEmpty());
            return seen.getFirst();
        }

        NodeView.ShardView shard() {
            return shard(0);
        }

        NodeView.ShardView shard(int number) {
            return view().shards().get(number);
        }

        boolean leads(int number) {
            return shard(number).replication().leadership() instanceof Leadership.Leading;
        }

        long count(BrokerMetric metric) {
            return machine.meter().count(metric);
        }
    }

    TestCluster(ReplicationMode mode, int count) {
        this(mode, count, UnaryOperator.identity());
    }

    TestCluster(ReplicationMode mode, int count, UnaryOperator<NodeConfig.Settings> change) {
        this(mode, count, List.of(SHARD), change);
    }

    /// Group number i is led by node i at first, counted round. Each has a client address of its own on each
    /// node.
    TestCluster(ReplicationMode mode, int count, List<String> brokerNames, UnaryOperator<NodeConfig.Settings> change) {
        this(mode, count, brokerNames, change, _ -> brokerNames.size() > 1);
    }

    /// `hasOwnAddresses`: whether the groups of this node have client addresses of their own.
    TestCluster(
            ReplicationMode mode,
            int count,
            List<String> brokerNames,
            UnaryOperator<NodeConfig.Settings> change,
            IntPredicate hasOwnAddresses) {
        world = new World(42);
        network = new SimulatedNetwork(world);
        settings = change.apply(NodeConfig.Settings.defaults(StorageConfig.withSegments(1 << 20), FlushMode.SYNC));
        var members = new ArrayList<NodeConfig.Member>();
        for (int i = 0; i < count; i++) {
            members.add(new NodeConfig.Member(
                    new NodeId("n" + i),
                    new Address("10.0.0." + (i + 1), 10911),
                    new Address("10.0.0." + (i + 1), 9876)));
        }
        for (int i = 0; i < count; i++) {
            var member = members.get(i);
            var config = new NodeConfig(
                    "trijet",
                    "cluster-1",
                    member.node(),
                    members,
                    brokerNames,
                    mode,
                    new LiveSettings(settings, new TestSettings()),
                    hasOwnAddresses.test(i) ? addresses(member, NodeConfig.MAX_SHARDS) : List.of());
            nodes.add(new Node(new SimulatedNode(world, network, member.node()), config));
        }
        format();
    }

    private NodeConfig withFirstSettings(NodeConfig config) {
        return new NodeConfig(
                config.cluster(),
                config.clusterId(),
                config.self(),
                config.members(),
                config.shards(),
                config.mode(),
                new LiveSettings(settings, new TestSettings()),
                config.addresses());
    }

    private static List<Address> addresses(NodeConfig.Member member, int shardCount) {
        var first = member.broker();
        return IntStream.range(0, shardCount)
                .mapToObj(shard -> new Address(first.host(), first.port() + 100 * shard))
                .toList();
    }

    /// What the broker does in `raft` is tried over replication whose leader is promoted: that a leader is
    /// missing, and then known, is all that the broker hears of an election.
    private static Replication replication(ReplicationMode mode, ReplicationParts parts) throws IOException {
        if (mode != ReplicationMode.RAFT) return ReplicationFactory.open(mode, parts);
        var environment = parts.environment();
        return new TransferringReplication(
                ReplicationFactory.open(ReplicationMode.SYNC, parts),
                environment.lanes().apply(parts.shard()),
                environment.clock()::nanos);
    }

    private void format() {
        var directoryIds = new TreeMap<NodeId, String>();
        for (var node : nodes) {
            var environment = node.machine.start();
            node.machine.lane(SHARD).run(() -> {
                try {
                    directoryIds.put(node.config.self(), BrokerNode.format(node.config, environment));
                } catch (IOException e) {
                    throw new AssertionError(e);
                }
            });
        }
        for (var node : nodes) {
            try {
                InitialMembers.write(node.machine.disk(), directoryIds);
            } catch (IOException e) {
                throw new AssertionError(e);
            }
            node.machine.kill();
        }
    }

    Node node(int number) {
        return nodes.get(number);
    }

    /// Starts every node and waits until the first leads and all serve.
    void start() {
        nodes.forEach(Node::start);
        until(() -> nodes.stream().allMatch(node -> node.broker().view().serving()));
        until(() -> nodes.stream().allMatch(this::isCaughtUp));
    }

    private boolean isCaughtUp(Node node) {
        var view = node.broker().view();
        return view.shards().stream()
                .map(NodeView.ShardView::replication)
                .allMatch(replication -> replication.leader().isPresent() && replication.safeEnd() > 0);
    }

    void pass(Duration time) {
        world.runFor(time.toNanos());
    }

    void until(BooleanSupplier condition) {
        if (!world.runUntil(condition, LIMIT))
            throw new AssertionError("it did not happen within 30 s of virtual time");
    }
}
