// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker;

import io.trijet.cluster.config.NodeConfig;
import io.trijet.cluster.forming.InitialMembers;
import io.trijet.dispatch.route.RequestRouter;
import io.trijet.environment.Address;
import io.trijet.environment.Connection;
import io.trijet.environment.NodeId;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.Limits;
import io.trijet.replication.FlushMode;
import io.trijet.replication.ReplicationMode;
import io.trijet.shard.request.InternalConnection;
import io.trijet.storage.StorageConfig;
import io.trijet.world.SimulatedNetwork;
import io.trijet.world.SimulatedNode;
import io.trijet.world.World;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.MemorySegment;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// One node in virtual time, for the targets that fuzz a whole broker. Any exception on a lane is a finding, even one
/// that a server would survive: it propagates out of `pass`.
public final class SimulatedBroker {
    public static final String NAME = "broker-a";
    public static final Address CLIENT = new Address("10.0.1.1", 40_000);

    private static final StorageConfig SMALL =
            new StorageConfig(128 << 10, 64 << 10, 4096, 4096, Duration.ofMillis(100), false);
    private static final Duration STEP = Duration.ofMillis(100);

    private final World world = new World(1);
    private final SimulatedNode machine = new SimulatedNode(world, new SimulatedNetwork(world), new NodeId("n0"));
    private @Nullable BrokerNode node;

    public SimulatedBroker() {
        machine.whenFailed(why -> {
            throw new AssertionError("the node terminated", why);
        });
        start(true);
    }

    private void start(boolean isNew) {
        var id = machine.id();
        var member = new NodeConfig.Member(id, new Address("127.0.0.1", 10_911), new Address("127.0.0.1", 9876));
        var settings = NodeConfig.Settings.defaults(SMALL, FlushMode.SYNC);
        var config =
                new NodeConfig("trijet", "c1", id, List.of(member), List.of(NAME), ReplicationMode.SINGLE, settings);
        var environment = machine.start();
        machine.lane(NAME).post(() -> {
            try {
                if (isNew)
                    InitialMembers.write(
                            environment.disk(), new TreeMap<>(Map.of(id, BrokerNode.format(config, environment))));
                node = new BrokerNode(config, environment);
                node.start();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
        pass(STEP.multipliedBy(2));
    }

    /// Kills the node, which then recovers from its log.
    public void restart() {
        machine.kill();
        start(false);
    }

    public BrokerNode node() {
        return Objects.requireNonNull(node, "the node did not start");
    }

    public void handle(Frame frame, Connection client) {
        machine.lane(NAME).post(() -> node().handle(frame, client));
    }

    /// Sends a request and returns its response, or empty if the node closed the connection.
    public Optional<Frame> request(int code, Fields fields, String body) {
        var answers = new ArrayList<Optional<Frame>>();
        var bytes = MemorySegment.ofArray(body.getBytes(StandardCharsets.UTF_8));
        handle(
                RequestRouter.requestFrame(code, fields, bytes),
                new InternalConnection(CLIENT, Limits.DEFAULT, answers::add));
        if (!world.runUntil(() -> !answers.isEmpty(), Duration.ofSeconds(5).toNanos()))
            throw new AssertionError("no response to request " + code);
        return answers.getFirst();
    }

    public void pass(Duration time) {
        world.runFor(time.toNanos());
    }
}
