// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.protocol.message.MessageId;
import io.trijet.storage.index.Checkpoints;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The checkpoints and kept files that a backup reads, and the report of damage that calls for a backup.
@Tag("long")
final class BackupRoutesTest {
    @TempDir
    private Path directory;

    private final ApiCluster cluster = new ApiCluster();

    @AfterEach
    void stop() {
        cluster.close();
    }

    /// Starts a node whose first messages have outlived their log segment.
    private ApiNode startWithKeptMessages() throws Exception {
        var node = cluster.start(directory, 1, "groups=a", "retention-size=2MiB");
        var client = node.connect();
        client.createTopic("+reserve.time=720");
        for (int i = 0; i < 40; i++) client.send("a", "m".repeat(100_000));
        cluster.passSeconds(90);
        return node;
    }

    private static String kept(long after, long record, long until, long file, long offset) {
        return "/v1/backup/kept?group=a&checksum=0&after=" + after + "&record=" + record + "&until=" + until + "&file="
                + file + "&offset=" + offset;
    }

    @Test
    void a_kept_file_is_served_from_the_requested_offset() throws Exception {
        var node = startWithKeptMessages();
        long start = node.get("/v1/backup/extent?group=a&from=0").at("/start").asLong();

        var first = ByteBuffer.wrap(node.get(kept(0, -1, start, -1, 0)).bytes());
        long file = first.getLong();
        long size = first.getLong();
        assertThat(first.getLong()).isZero();
        var tail =
                ByteBuffer.wrap(node.get(kept(0, -1, start, file, size - 100)).bytes());
        assertThat(List.of(tail.getLong(), tail.getLong(), tail.getLong())).containsExactly(file, size, size - 100);
        assertThat(tail.remaining()).isEqualTo(100);
        assertThat(storedFiles(node))
                .anyMatch(stored -> stored.remaining() == size
                        && stored.slice(0, first.remaining()).equals(first)
                        && stored.slice(stored.limit() - 100, 100).equals(tail));

        assertThat(node.get(kept(Long.MAX_VALUE, -1, start, -1, 0)).bytes()).isEmpty();
        node.get(kept(0, 0, start, -1, 0)).is(410);
        node.get(kept(0, Long.MAX_VALUE, start, -1, 0)).is(503);
        node.get(kept(0, -1, start, file, -1)).is(400, "offset");
    }

    private static List<ByteBuffer> storedFiles(ApiNode node) {
        return node.machine.disk().tree().stream()
                .flatMap(disk -> disk.names().stream().map(disk::bytes))
                .map(ByteBuffer::wrap)
                .toList();
    }

    @Test
    void a_checkpoint_is_served_after_its_position() throws Exception {
        var node = startWithKeptMessages();
        var latest = new CompletableFuture<Optional<Checkpoints.Checkpoint>>();
        node.broker().checkpoint("a", latest::complete);
        var expected = cluster.await(latest).orElseThrow();

        var served = ByteBuffer.wrap(node.get("/v1/backup/checkpoint?group=a").bytes());

        assertThat(served.getLong()).isEqualTo(expected.position());
        assertThat(served).isEqualTo(expected.state().asByteBuffer());
        node.get("/v1/backup/checkpoint").is(400, "group is missing");
        node.get("/v1/backup/checkpoint?group=z").is(400);
    }

    @Test
    void head_works_as_for_other_reads() throws Exception {
        var node = cluster.start(directory, 1);
        cluster.passSeconds(90);

        for (var route : List.of("", "/checkpoint", "/records", "/extent", "/end"))
            assertThat(node.request("HEAD", "/v1/backup" + route + "?group=a&from=0", "")
                            .bytes())
                    .isEmpty();
    }

    @Test
    void a_standalone_node_reports_a_damaged_message_with_its_remedy() throws Exception {
        var node = cluster.start(directory, 1, "mode=single", "groups=a");
        int position = Math.toIntExact(
                MessageId.parse(node.connect().send("a", "damaged-body")).position());
        node.connect().send("a", "intact");
        for (var disk : node.machine.disk().tree())
            for (var name : disk.names()) {
                int found = new String(disk.bytes(name), StandardCharsets.ISO_8859_1).indexOf("damaged-body");
                if (found >= 0) disk.rot(name, found, 1);
            }
        cluster.passSeconds(90);

        var damage = node.get("/v1/replication").at("/groups/0/damage/0");

        assertThat(position)
                .isBetween(damage.path("position").asInt(), damage.path("until").asInt());
        assertThat(damage.path("remedy").asString()).contains("no other replica", "backup");
    }
}
