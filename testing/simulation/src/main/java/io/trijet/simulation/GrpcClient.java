// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import com.google.protobuf.Message;
import com.google.protobuf.MessageLite;
import io.trijet.environment.Address;
import io.trijet.environment.NodeId;
import io.trijet.grpc.wire.Code;
import io.trijet.grpc.wire.HeartbeatRequest;
import io.trijet.grpc.wire.Settings;
import io.trijet.grpc.wire.Status;
import io.trijet.grpc.wire.TelemetryCommand;
import io.trijet.protocol.access.Credentials;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// The process of a version 5 client: its connections, streams and heartbeats, with the behavior of one language's SDK.
final class GrpcClient {
    static final long TIMEOUT_NANOS = 3 * RunPlan.SECOND;

    private static final long STREAM_NANOS = 365 * 86_400 * RunPlan.SECOND;

    /// The official SDK whose behavior a client mimics.
    enum Sdk {
        /// Reopens its stream after a second.
        JAVA,
        /// Does not reopen its stream for minutes, and its simple consumer sets no polling timeout. Python and
        /// C# behave similarly.
        GO,
        /// Has a second stream on a connection of its own.
        CPP,
        /// Sends each call to a random node, and a heartbeat only every 30 s.
        RUST
    }

    /// The result of a call. `parts` holds the response messages, and is empty if the call failed.
    record Answer(List<? extends MessageLite> parts, boolean isTimedOut, Optional<GrpcLine> line) {
        Status status() {
            if (parts.isEmpty()) return Status.getDefaultInstance();
            var first = (Message) parts.getFirst();
            return (Status) first.getField(first.getDescriptorForType().findFieldByName("status"));
        }

        boolean is(Code code) {
            return status().getCode() == code;
        }
    }

    final SimulatedCluster cluster;
    final RandomGenerator chance;
    final Sdk sdk;
    final String id;

    private final NodeId machine;
    private final Map<String, String> headers;
    private final List<GrpcLine> lines = new ArrayList<>();
    private final Map<NodeId, GrpcLine> byNode = new TreeMap<>();
    private Optional<SimulatedBalancer> balancer = Optional.empty();
    private @Nullable GrpcLine usual;
    private int consecutiveTimeouts;
    private boolean isRunning = true;

    GrpcClient(SimulatedCluster cluster, NodeId machine, String id, Optional<Credentials> user) {
        this(cluster, machine, id, user, List.of(Sdk.values()));
    }

    /// Creates a client that mimics one of the given SDKs.
    GrpcClient(SimulatedCluster cluster, NodeId machine, String id, Optional<Credentials> user, List<Sdk> sdks) {
        this.cluster = cluster;
        this.machine = machine;
        this.id = id;
        chance = cluster.world().random("version 5 client " + machine + " " + id + " " + user.map(Credentials::user));
        sdk = sdks.get(chance.nextInt(sdks.size()));
        headers = SimulatedUsers.headers(id, sdk.name(), user);
    }

    /// Makes all later connections go through the load balancer. All calls then share one connection, which the
    /// client keeps despite timeouts.
    void connectThrough(SimulatedBalancer front) {
        balancer = Optional.of(front);
    }

    /// Returns the node at which the connection of the latest call ends, or empty if it has closed.
    Optional<SimulatedMember> node() {
        return Optional.ofNullable(usual).filter(GrpcLine::isOpen).map(line -> line.member);
    }

    /// Opens the telemetry streams and starts sending heartbeats.
    void register(Settings settings, Consumer<TelemetryCommand> commands) {
        openStream(settings, commands, this::connection);
        if (sdk == Sdk.CPP) openStream(settings, commands, this::newConnection);
        sendHeartbeat(HeartbeatRequest.newBuilder()
                .setClientType(settings.getClientType())
                .setGroup(settings.getSubscription().getGroup())
                .build());
    }

    private void openStream(
            Settings settings, Consumer<TelemetryCommand> commands, Supplier<Optional<GrpcLine>> where) {
        Runnable again =
                () -> after((sdk == Sdk.GO ? 300 : 1) * RunPlan.SECOND, () -> openStream(settings, commands, where));
        var listener = new GrpcLine.Listener() {
            @Override
            public void received(MessageLite command) {
                after(0, () -> commands.accept((TelemetryCommand) command));
            }

            @Override
            public void ended(List<? extends MessageLite> parts) {
                again.run();
            }
        };
        where.get()
                .ifPresentOrElse(
                        line -> line.call(
                                headers,
                                TelemetryCommand.newBuilder()
                                        .setSettings(settings)
                                        .build(),
                                STREAM_NANOS,
                                listener),
                        again);
    }

    /// Sends the response to a command on all telemetry streams.
    void reply(TelemetryCommand response) {
        lines.forEach(line -> line.write(response));
    }

    /// Returns the node of the first telemetry stream. Valid only while that connection is open.
    SimulatedMember streamNode() {
        return lines.getFirst().member;
    }

    /// Starts a unary or streaming call. A node must be reachable.
    void open(Message request, GrpcLine.Listener listener) {
        connection().orElseThrow().call(headers, request, TIMEOUT_NANOS, listener);
    }

    private void sendHeartbeat(HeartbeatRequest request) {
        call(request, _ -> {});
        after((sdk == Sdk.RUST ? 30 : 10) * RunPlan.SECOND, () -> sendHeartbeat(request));
    }

    /// Runs the task after the delay, unless the process has been frozen or killed by then.
    void after(long nanos, Runnable task) {
        cluster.world().after(nanos, () -> {
            if (isRunning) task.run();
        });
    }

    void call(Message request, Consumer<Answer> whenEnded) {
        call(connection(), request, TIMEOUT_NANOS, whenEnded);
    }

    /// Makes a call on the given connection. Closes a direct connection after three consecutive timeouts.
    void call(Optional<GrpcLine> line, Message request, long timeoutNanos, Consumer<Answer> whenEnded) {
        if (line.isEmpty()) {
            after(100 * RunPlan.MILLI, () -> whenEnded.accept(new Answer(List.of(), false, line)));
            return;
        }
        boolean[] isEnded = {false};
        var cancel = line.get().call(headers, request, timeoutNanos, parts -> {
            isEnded[0] = true;
            consecutiveTimeouts = 0;
            after(0, () -> whenEnded.accept(new Answer(parts, false, line)));
        });
        after(timeoutNanos, () -> {
            if (isEnded[0]) return;
            cancel.run();
            if (++consecutiveTimeouts >= 3 && balancer.isEmpty()) line.get().hangUp();
            whenEnded.accept(new Answer(List.of(), true, line));
        });
    }

    /// Returns the connection for the next call, or empty if no node is reachable.
    Optional<GrpcLine> connection() {
        boolean staysConnected = sdk != Sdk.RUST || balancer.isPresent();
        if (staysConnected && usual != null && usual.takesCalls()) return Optional.of(usual);
        var line = balancer.isPresent()
                ? newConnection()
                : anyNode()
                        .map(member -> byNode.compute(
                                member.id(),
                                (_, known) -> known != null && known.takesCalls() ? known : connect(member)));
        usual = line.orElse(null);
        return line;
    }

    private Optional<GrpcLine> newConnection() {
        return balancer.isPresent()
                ? balancer.get().connect(SimulatedBalancer.GRPC_PORT, this::connect)
                : anyNode().map(this::connect);
    }

    private Optional<SimulatedMember> anyNode() {
        var reached = cluster.members().stream()
                .filter(member -> member.acceptsClients()
                        && !cluster.network().isCut(machine, member.id())
                        && !cluster.network().isCut(member.id(), machine))
                .toList();
        return reached.isEmpty() ? Optional.empty() : Optional.of(reached.get(chance.nextInt(reached.size())));
    }

    private GrpcLine connect(SimulatedMember member) {
        lines.removeIf(line -> !line.isOpen());
        lines.add(new GrpcLine(cluster, machine, new Address("10.2.0.1", 1 + chance.nextInt(65_535)), member));
        return lines.getLast();
    }

    /// Closes all connections. The next call opens a new one.
    void reconnect() {
        List.copyOf(lines).forEach(GrpcLine::hangUp);
    }

    /// Suspends the process, leaving its connections open.
    void freeze() {
        isRunning = false;
    }

    void kill() {
        freeze();
        reconnect();
    }
}
