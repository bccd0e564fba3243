// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.util.concurrent.EventExecutor;
import io.trijet.broker.BrokerNode;
import io.trijet.broker.forming.InitialMembers;
import io.trijet.environment.Address;
import io.trijet.environment.NodeId;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.Limits;
import io.trijet.protocol.Permission;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.name.Names;
import io.trijet.replication.FlushMode;
import io.trijet.replication.ReplicationMode;
import io.trijet.shard.config.NodeConfig;
import io.trijet.shard.request.InternalConnection;
import io.trijet.shard.route.RequestRouter;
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
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/// Three nodes in virtual time, each with the classes that answer gRPC consumers, and one topic with one queue.
final class SimulatedGrpcCluster {
    static final String BROKER = "broker-a";
    static final String TOPIC = "jobs";

    private static final Duration STEP = Duration.ofMillis(100);
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    /// One node's gRPC port, without a socket.
    record Port(
            BrokerNode broker, RequestTaker requests, Sessions sessions, Receiving receiving, Consuming consuming) {}

    private final World world = new World(42);
    /// Its event loop is the timer of all ports, and follows the world's clock.
    private final EmbeddedChannel timer = new EmbeddedChannel();
    private final List<Port> ports = new ArrayList<>();
    private final NodeConfig.Settings settings;
    private int timeChangeCount;

    /// A cluster that has a leader and its topic.
    SimulatedGrpcCluster() throws IOException {
        this(UnaryOperator.identity());
        pass(Duration.ofSeconds(5));
        createTopic();
    }

    /// A cluster whose nodes have just started.
    SimulatedGrpcCluster(UnaryOperator<NodeConfig.Settings> change) throws IOException {
        settings = change.apply(NodeConfig.Settings.defaults(StorageConfig.withSegments(1 << 20), FlushMode.SYNC));
        timer.freezeTime();
        var network = new SimulatedNetwork(world);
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
            machines.get(i).kill();
            start(machines.get(i), config(members, i));
        }
    }

    private NodeConfig config(List<NodeConfig.Member> members, int node) {
        var self = members.get(node).node();
        return new NodeConfig("trijet", "cluster-1", self, members, List.of(BROKER), ReplicationMode.RAFT, settings);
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

    private void start(SimulatedNode machine, NodeConfig config) {
        var environment = machine.start();
        onLane(machine, () -> ports.add(port(new BrokerNode(config, environment))));
        ports.getLast().broker.start();
    }

    private Port port(BrokerNode broker) {
        RequestTaker requests = (frame, connection, shard) -> {
            if (frame.code() == RequestCode.CHANGE_MESSAGE_INVISIBLETIME) timeChangeCount++;
            broker.handle(frame, connection, shard);
        };
        var loop = timer.eventLoop();
        var calls = new BrokerCalls(requests, broker.access()::signed, () -> List.of(BROKER), Limits.DEFAULT, loop);
        var sessions = new Sessions(calls, Limits.DEFAULT, new SettingsRules(1 << 20), broker::catalog, loop);
        return new Port(
                broker, requests, sessions, new Receiving(calls, sessions, loop), new Consuming(calls, sessions));
    }

    private void createTopic() {
        var topic = Fields.builder()
                .add("topic", TOPIC)
                .add("readQueueNums", 1)
                .add("writeQueueNums", 1)
                .add("perm", Permission.READ_WRITE);
        require(RequestCode.UPDATE_AND_CREATE_TOPIC, topic.build(), Response.NO_BODY);
    }

    void send() {
        var fields = Fields.builder()
                .add("a", "senders")
                .add("b", TOPIC)
                .add("c", Names.TEMPLATE_TOPIC)
                .add("d", 1)
                .add("e", 0)
                .add("f", 0)
                .add("g", 0)
                .add("h", 0);
        require(RequestCode.SEND_MESSAGE_V2, fields.build(), MemorySegment.ofArray(new byte[1]));
    }

    private void require(int code, Fields fields, MemorySegment body) {
        var from = new Address("10.0.1.1", 1);
        Optional<Frame> answer = call(reply -> port(0).requests
                .handle(
                        RequestRouter.question(code, fields, body),
                        new InternalConnection(from, Limits.DEFAULT, reply),
                        0));
        assertThat(answer.orElseThrow().code()).as(answer.get().remark()).isEqualTo(ResponseCode.SUCCESS);
    }

    Port port(int node) {
        return ports.get(node);
    }

    EventExecutor timer() {
        return timer.eventLoop();
    }

    /// How many requests to change a message's invisible time the ports have made.
    int timeChangeCount() {
        return timeChangeCount;
    }

    /// Makes a call and lets time pass until it is answered.
    <A> A call(Consumer<Consumer<A>> call) {
        var answers = new ArrayList<A>();
        call.accept(answers::add);
        for (long i = 0; answers.isEmpty() && i < PATIENCE.dividedBy(STEP); i++) pass(STEP);
        assertThat(answers).as("answers to the call").hasSize(1);
        return answers.getFirst();
    }

    void pass(Duration time) {
        for (long i = 0; i < time.dividedBy(STEP); i++) {
            world.runFor(STEP.toNanos());
            timer.advanceTimeBy(STEP.toNanos(), TimeUnit.NANOSECONDS);
            timer.runPendingTasks();
        }
    }

    Duration now() {
        return Duration.ofNanos(world.nanos());
    }
}
