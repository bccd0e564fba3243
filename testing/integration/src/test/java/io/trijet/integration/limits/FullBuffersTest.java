// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.limits;

import static io.trijet.integration.cluster.TestCluster.await;
import static io.trijet.integration.limits.LoadedNode.MIB;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.integration.cluster.Programs;
import io.trijet.integration.cluster.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// All limits of both protocols' connections, exceeded at the same time on one node. Together they allow several times
/// the node's memory, so only the memory budget protects it.
@Tag("long")
final class FullBuffersTest {
    /// Of each kind of client: at least one for each event loop.
    private static final int CLIENTS = 4;

    @ParameterizedTest
    @ValueSource(strings = {"1", "4"})
    void a_node_with_ten_thousand_connections_outlasts_all_of_its_buffers_being_full(
            String loops, @TempDir Path directory) throws Exception {
        var tls = new TlsSockets(directory);
        // Only the optimizing compiler uses the processor's AES instructions, which TLS between members needs at this
        // load.
        var setup = TestCluster.raft().with("loops", loops).startedBy(Programs.node(DefaultCluster.OPTIMIZING));
        try (var cluster = DefaultCluster.start(tls.permittedIn(setup));
                var node = new LoadedNode(cluster)) {
            // The JVM compiles the cipher after thousands of records. Until then, three nodes on two processors can
            // need
            // longer than an election timeout for 1 MiB (decision 54).
            node.fill(node.topic(), 2_500, 20_000);
            var copied = node.fill(node.topic(), 32, LoadedNode.COPIED_BYTES);
            var large = node.fill(node.topic(), 70, MIB);
            var late = node.topic();
            var loads = new ArrayList<Callable<Object>>();
            for (int i = 0; i < CLIENTS; i++) {
                LoadedNode.waitingFor(
                        late,
                        60,
                        new RawClient(tls.secure(node.socket(node.plan().broker()))));
                loads.add(incompleteFrames(
                        List.of(node.remoting()), Arrays.copyOf(LoadedNode.frameOf(16 * MIB), 15 * MIB)));
                for (int k = 0; k < 5; k++) loads.add(unreadPulls(node.remoting(), copied));
            }
            for (int i = 0; i < CLIENTS; i++) {
                var secure =
                        new RawGrpcClient(tls.secure(node.socket(node.plan().grpc())));
                loads.add(unreadCalls(secure, 30, node.receive(large)));
                loads.add(unreadCalls(node.grpc(), 50_000, GrpcRequest.EMPTY));
                loads.add(incompleteCalls(node.grpc(), GrpcRequest.send(large, 4 * MIB)));
                loads.add(incompleteCalls(node.grpc(), GrpcRequest.send(large, 65_000)));
                loads.add(incompleteCalls(node.grpc(), GrpcRequest.send(large, MIB)));
            }
            var waking = node.remoting();
            loads.add(() -> waking.call(RawClient.send(late, 0, new byte[MIB])));
            // One byte of a second frame keeps the whole buffer of the first.
            loads.add(incompleteFrames(allOtherConnections(node), Arrays.copyOf(LoadedNode.frameOf(33_000), 33_001)));

            // The node may close any of these connections, which ends that load.
            try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
                var _ = threads.invokeAll(loads);
            }

            await("the budget to be reached")
                    .until(() -> !cluster.nodes().process(node.plan().name()).isAlive()
                            || cluster.metric(node.plan(), "trijet_memory_rejections_total", "share=\"network\"") > 0);
            node.requireRecovery();
            assertThat(Files.readString(node.plan().logFile())).doesNotContain("MemoryError", " ERROR ");
        }
    }

    private static List<RawClient> allOtherConnections(LoadedNode node) throws Exception {
        var clients = new ArrayList<RawClient>();
        for (long count = node.connectionCount(); count < 10_000; count++) clients.add(node.remoting());
        await("max-connections").until(node::connectionCount, count -> count == 10_000);
        return clients;
    }

    private static Callable<Object> incompleteFrames(List<RawClient> clients, byte[] bytes) {
        return () -> {
            for (var client : clients) client.write(bytes);
            return clients;
        };
    }

    private static Callable<Object> unreadPulls(RawClient client, String topic) {
        return () -> client.startWriting(200, _ -> LoadedNode.pull(topic)).get();
    }

    private static Callable<Object> unreadCalls(RawGrpcClient client, int count, GrpcRequest request)
            throws IOException {
        client.acceptPerCall(0);
        return () -> Stream.generate(() -> client.call(request))
                .limit(count)
                .takeWhile(_ -> !client.isClosed())
                .toList();
    }

    private static Callable<Object> incompleteCalls(RawGrpcClient client, GrpcRequest request) {
        return () -> Stream.generate(() -> client.callPartly(request, 64_000))
                .limit(300)
                .toList();
    }
}
