// SPDX-License-Identifier: Apache-2.0
package io.trijet.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.broker.BrokerNode;
import io.trijet.cluster.config.NodeConfig;
import io.trijet.cluster.forming.InitialMembers;
import io.trijet.dispatch.route.RequestRouter;
import io.trijet.environment.Address;
import io.trijet.environment.Metric;
import io.trijet.environment.NodeId;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.Limits;
import io.trijet.protocol.Permission;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.GroupConfig;
import io.trijet.protocol.body.SettingsChange;
import io.trijet.protocol.json.Json;
import io.trijet.protocol.json.JsonObject;
import io.trijet.replication.FeatureLevel;
import io.trijet.replication.FlushMode;
import io.trijet.replication.ReplicationMode;
import io.trijet.shard.request.InternalConnection;
import io.trijet.shard.view.NodeView;
import io.trijet.storage.StorageConfig;
import io.trijet.world.SimulatedNetwork;
import io.trijet.world.SimulatedNode;
import io.trijet.world.World;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.MemorySegment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/// Three nodes in virtual time, each with its `MessagingService`.
final class SimulatedGrpcCluster {
    static final String BROKER = "broker-a";
    static final String TOPIC = "jobs";

    private static final Duration PATIENCE = Duration.ofSeconds(30);

    record Node(SimulatedNode machine, BrokerNode broker, MessagingService service) {}

    private final World world = new World(42);
    private final SimulatedNetwork network = new SimulatedNetwork(world);
    private final List<Node> nodes = new ArrayList<>();
    private final NodeConfig.Settings settings;
    private final List<String> brokerNames;
    private int lastPort = 1;

    /// A cluster that has a leader, one broker name, and a topic with one queue.
    SimulatedGrpcCluster() throws IOException {
        this(List.of(BROKER));
    }

    SimulatedGrpcCluster(List<String> brokerNames) throws IOException {
        this(brokerNames, FeatureLevel.NEWEST, UnaryOperator.identity());
        pass(Duration.ofSeconds(5));
        createTopic(TOPIC, 1, "");
    }

    /// A cluster whose nodes have just started.
    SimulatedGrpcCluster(List<String> brokerNames, int level, UnaryOperator<NodeConfig.Settings> change)
            throws IOException {
        this.brokerNames = brokerNames;
        settings = change.apply(NodeConfig.Settings.defaults(StorageConfig.withSegments(1 << 20), FlushMode.SYNC));
        var members = IntStream.range(0, 3)
                .mapToObj(i -> new NodeConfig.Member(
                        new NodeId("n" + i), new Address("10.0.0." + i, 10911), new Address("10.0.0." + i, 9876)))
                .toList();
        var machines = members.stream()
                .map(member -> new SimulatedNode(world, network, member.node()))
                .toList();
        var directoryIds = new TreeMap<NodeId, String>();
        for (int i = 0; i < 3; i++) {
            var config = config(members, i);
            var environment = machines.get(i).start();
            onLane(machines.get(i), () -> directoryIds.put(config.self(), BrokerNode.format(config, environment)));
        }
        for (int i = 0; i < 3; i++) {
            InitialMembers.write(machines.get(i).disk(), directoryIds);
            if (level < FeatureLevel.NEWEST) FeatureLevel.begin(machines.get(i).disk(), level);
            machines.get(i).kill();
            start(machines.get(i), config(members, i), true);
        }
    }

    /// Like the default cluster, but with an upgrade from this feature level unfinished.
    static SimulatedGrpcCluster atLevel(int level) throws IOException {
        var cluster = new SimulatedGrpcCluster(List.of(BROKER), level, UnaryOperator.identity());
        cluster.pass(Duration.ofSeconds(5));
        cluster.createTopic(TOPIC, 1, "");
        return cluster;
    }

    private NodeConfig config(List<NodeConfig.Member> members, int node) {
        var self = members.get(node).node();
        return new NodeConfig("trijet", "cluster-1", self, members, brokerNames, ReplicationMode.RAFT, settings);
    }

    private interface DiskWork {
        void run() throws IOException;
    }

    private static void onLane(SimulatedNode machine, DiskWork work) {
        machine.lane(BROKER).run(() -> {
            try {
                work.run();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    private void start(SimulatedNode machine, NodeConfig config, boolean hasPort) {
        var environment = machine.start();
        machine.whenFailed(why -> {
            throw new AssertionError("a node has ended", why);
        });
        onLane(machine, () -> {
            var broker = new BrokerNode(config, environment);
            broker.start();
            if (hasPort)
                broker.parts()
                        .routes()
                        .grpc()
                        .listensAt(new Address(config.own().broker().host(), 8081));
            var service =
                    new MessagingService(broker.parts(), () -> broker.view().serving());
            broker.departure().onDrain(service::finishReceives);
            nodes.add(new Node(machine, broker, service));
        });
    }

    /// No time passes.
    void restart(int number, boolean hasPort) {
        var before = node(number);
        before.machine.kill();
        start(before.machine, before.broker.config(), hasPort);
        var started = nodes.removeLast();
        nodes.set(number, started);
    }

    /// On every broker name. `attributes` as `mqadmin` writes them.
    void createTopic(String name, int queues, String attributes) {
        var topic = Fields.builder()
                .add("topic", name)
                .add("readQueueNums", queues)
                .add("writeQueueNums", queues)
                .add("perm", Permission.READ_WRITE)
                .add("attributes", attributes);
        administer(RequestCode.UPDATE_AND_CREATE_TOPIC, topic.build(), Response.NO_BODY);
    }

    /// `settings` are fields of RocketMQ's `SubscriptionGroupConfig`, in JSON.
    void createGroup(String name, String settings) {
        var group = GroupConfig.named(name).with(JsonObject.asObject("settings", Json.read(settings)));
        administer(RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP, Fields.NONE, group.encode());
    }

    void set(String scope, String key, String value) {
        administer(
                RequestCode.CHANGE_SETTINGS,
                Fields.of("scope", scope),
                new SettingsChange(new TreeMap<>(Map.of(key, value)), List.of()).encode());
    }

    /// Then routes that a node has cached are outdated.
    private void administer(int code, Fields fields, MemorySegment body) {
        var answer = ask(0, code, fields, body);
        assertThat(answer.code()).as(answer.remark()).isEqualTo(ResponseCode.SUCCESS);
        pass(Duration.ofMillis(2100));
    }

    /// As a remoting client.
    Frame ask(int node, int code, Fields fields, MemorySegment body) {
        return begin(node, code, fields, body).get();
    }

    /// The same without waiting: the result lets time pass until the answer has come.
    Supplier<Frame> begin(int node, int code, Fields fields, MemorySegment body) {
        var answers = new ArrayList<Optional<Frame>>();
        node(node)
                .broker
                .handle(
                        RequestRouter.requestFrame(code, fields, body),
                        new InternalConnection(new Address("10.0.1.1", 1), Limits.DEFAULT, answers::add));
        return () -> {
            await(() -> !answers.isEmpty());
            return answers.getFirst().orElseThrow();
        };
    }

    void cutLink(int one, int other) {
        network.cut(node(one).machine.id(), node(other).machine.id());
    }

    int nextPort() {
        return ++lastPort;
    }

    Node node(int number) {
        return nodes.get(number);
    }

    /// The ids of the clients that are registered at this node.
    List<String> clients(int node) {
        pass(Duration.ofSeconds(2));
        return node(node).broker.view().clients().stream()
                .map(NodeView.ClientView::clientId)
                .toList();
    }

    /// Of all nodes together.
    long count(Metric metric) {
        return nodes.stream()
                .mapToLong(node -> node.machine.meter().count(metric))
                .sum();
    }

    void await(BooleanSupplier condition) {
        assertThat(world.runUntil(condition, PATIENCE.toNanos()))
                .as("it happens within " + PATIENCE)
                .isTrue();
    }

    void pass(Duration time) {
        world.runFor(time.toNanos());
    }

    Duration now() {
        return Duration.ofNanos(world.nanos());
    }

    long wallMillis() {
        return node(0).broker.parts().clock().wallMillis();
    }
}
