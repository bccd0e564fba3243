// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.limits;

import static io.trijet.integration.limits.FillingClient.createTopics;
import static io.trijet.integration.limits.FillingClient.pull;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.harness.cluster.ClusterMode;
import io.trijet.integration.cluster.TestCluster;
import io.trijet.protocol.Permission;
import io.trijet.protocol.body.TopicConfig;
import io.trijet.protocol.message.MessageCodec;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The default of `archive-after`, on a `raft` cluster of one node: each further replica would write another 9 GiB.
@Tag("long")
@Tag("patient")
final class ArchiveThresholdTest {
    private static final int MIB = 1 << 20;
    private static final long THRESHOLD_BYTES = 4L << 30;
    /// In messages of 1 MiB. The newest 128 may still be in the log only.
    private static final int BELOW = 4_090, ABOVE = 4_400;

    /// Retention keeps up with such steps. Deleting gigabytes of segments at once can block the event loop.
    private static final int STEP = 512;

    @Test
    @Tag("limit:archive-after")
    void the_oldest_messages_move_to_the_archive_above_4_gib_and_stay_readable(@TempDir Path archive) throws Exception {
        var keys = Map.of("archive", archive.toUri().toString(), "segment-size", "64MiB", "retention-size", "64MiB");
        try (var cluster = TestCluster.of(ClusterMode.RAFT, 1)
                        .patient()
                        .brokerNames(1)
                        .with(keys)
                        .start();
                var client = new FillingClient(cluster.node("n0").broker())) {
            var leader = cluster.leader(cluster.plan().firstBrokerName());
            var kept = leader.node().data().resolve("group-0/kept");
            client.requireAccepted(createTopics(List.of(TopicConfig.of("audit", 1, Permission.READ_WRITE)
                    .withAttributes(new TreeMap<>(Map.of("+reserve.time", "720"))))));

            for (int from = 0; from < BELOW; from += STEP) {
                int to = Math.min(from + STEP, BELOW);
                send(client, from, to);
                await("kept messages").until(() -> bytes(kept) > (to - 186L) * MIB);
            }
            assertThat(bytes(archive)).isLessThan(MIB);

            send(client, BELOW, ABOVE);
            await("archived messages").until(() -> bytes(archive) > 128 * MIB && bytes(kept) <= THRESHOLD_BYTES);
            assertThat(bytes(kept)).isGreaterThan(THRESHOLD_BYTES - 512 * MIB);

            send(client, ABOVE, ABOVE + 1);
            for (int number = 0; number <= ABOVE; number++) requireStored(client, number);
            assertThat(cluster.leader(cluster.plan().firstBrokerName())).isEqualTo(leader);
        }
    }

    private static void send(FillingClient client, int from, int to) throws IOException {
        var body = ByteBuffer.allocate(MIB);
        for (int number = from; number < to; number++)
            client.requireAccepted(
                    RawClient.send("audit", 0, body.putInt(0, number).array()));
    }

    /// A pull is empty until the node has fetched the message from the archive.
    private static void requireStored(FillingClient client, int number) {
        var response = TestCluster.await("message " + number)
                .pollInSameThread()
                .until(() -> client.call(pull("auditors", "audit", 0, number)), found -> found.code() == 0);
        assertThat(MessageCodec.decode(response.body(), 0).body().asByteBuffer().getInt())
                .isEqualTo(number);
    }

    private static ConditionFactory await(String what) {
        return TestCluster.await(what).atMost(Duration.ofMinutes(5)).pollInterval(Duration.ofSeconds(1));
    }

    private static long bytes(Path directory) throws IOException {
        try (var files = Files.walk(directory)) {
            return files.filter(Files::isRegularFile)
                    .mapToLong(file -> file.toFile().length())
                    .sum();
        }
    }
}
