// SPDX-License-Identifier: Apache-2.0
package io.trijet.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trijet.api.remoting.CallerIdentity;
import io.trijet.api.remoting.RemotingClient;
import io.trijet.config.ConfigException;
import io.trijet.environment.Address;
import io.trijet.environment.NodeId;
import io.trijet.environment.ObjectStorage;
import io.trijet.protocol.Fields;
import io.trijet.protocol.RequestCode;
import io.trijet.runtime.FreePort;
import io.trijet.runtime.TcpNetwork;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// How a whole node reacts to faults of its process and its surroundings, and how it reports them.
@Tag("long")
final class NodeFaultReportsTest extends ConsoleNode {
    private final int brokerPort = FreePort.withVipChannel();

    NodeFaultReportsTest() {
        flags.put("broker-listen", "127.0.0.1:" + brokerPort);
        flags.put("grpc-listen", "none");
    }

    @ParameterizedTest
    @CsvSource({"true, disk, other", "false, other, disk"})
    void the_previous_runs_failure_is_a_warning_and_sets_the_metric_of_its_kind(
            boolean isOfDisk, String kind, String otherKind) throws Exception {
        try (var file = FailureFile.open(data())) {
            file.write(new LastFailure(Instant.ofEpochSecond(1_800_000_000), isOfDisk, "the recorded reason"));
        }
        restart();

        assertThat(get("/health/ready").body()).contains("the recorded reason");
        assertThat(metric("trijet_server_last_" + kind + "_failure_seconds")).isEqualTo(1_800_000_000);
        assertThat(metric("trijet_server_last_" + otherKind + "_failure_seconds"))
                .isZero();
    }

    private long metric(String name) throws Exception {
        var sample = get("/metrics")
                .body()
                .lines()
                .filter(line -> line.startsWith(name + " "))
                .findFirst()
                .orElseThrow();
        return Math.round(Double.parseDouble(sample.substring(name.length())));
    }

    @Test
    void clients_are_refused_while_an_event_loop_is_blocked() throws Exception {
        var released = new CompletableFuture<Boolean>();
        environment().lanes().apply("broker-a").post(released::join);
        try {
            eventually(() -> assertThatThrownBy(this::askBroker).hasMessageContaining("refused"));
        } finally {
            released.complete(true);
        }

        eventually(() -> assertThatCode(this::askBroker).doesNotThrowAnyException());
    }

    private void askBroker() throws IOException {
        var address = new Address("127.0.0.1", brokerPort);
        try (var broker = RemotingClient.connect(address, Duration.ofSeconds(5), CallerIdentity.ANONYMOUS)) {
            assertThat(broker.call(RequestCode.GET_BROKER_CONFIG, Fields.NONE).code())
                    .isZero();
        }
    }

    @Test
    void a_failing_archive_is_a_warning() throws Exception {
        flags.put("archive", data().resolveSibling("unmounted").toUri().toString());
        restart();
        var lane = environment().lanes().apply("broker-a");

        environment().objects().orElseThrow().get("object", 0, 1, lane, new ObjectStorage.Callback<>() {
            @Override
            public void completed(MemorySegment content) {}

            @Override
            public void failed(IOException why) {}
        });

        eventually(() -> assertThat(get("/health/ready").body()).contains("failing reads", "create or mount it"));
    }

    @Test
    void too_few_file_descriptors_for_the_connection_limit_are_logged_at_startup() throws Exception {
        flags.put("max-connections", Integer.toString(Integer.MAX_VALUE));
        try (var log = new CapturedLog(Node.class)) {
            restart();

            assertThat(log.messages())
                    .anySatisfy(line -> assertThat(line).contains("below max-connections", "ulimit -n"));
        }
    }

    /// A malformed IPv6 literal is an unknown host for which no DNS server is asked.
    @Test
    void a_member_whose_host_is_unknown_is_looked_up_again() throws Exception {
        try (var log = new CapturedLog(TcpNetwork.class)) {
            environment().network().admit(new NodeId("n1"), new Address("[::x]", FreePort.next()));

            eventually(() -> assertThat(log.messages())
                    .filteredOn(line -> line.startsWith("member not found node=n1"))
                    .hasSizeGreaterThan(1));
        }
    }

    @Test
    void a_heap_that_cannot_hold_the_checkpoint_is_rejected_with_one_that_can() throws Exception {
        for (int key = 0; key < 100; key++)
            ask(
                    RequestCode.PUT_KV_CONFIG,
                    Fields.of("namespace", "n", "key", "k" + key, "value", "v".repeat(4_000)),
                    "");

        eventually(() -> assertThatThrownBy(() -> StoredState.requireLoadable(data(), 400_000))
                .isInstanceOf(ConfigException.class)
                .hasMessageEndingWith("TRIJET_NODE_HEAP=" + StoredState.heapMebibytes(data()) + "m"));
        assertThatCode(() -> StoredState.requireLoadable(data(), StoredState.heapMebibytes(data()) << 20))
                .doesNotThrowAnyException();
    }
}
