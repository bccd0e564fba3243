// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.limits;

import static io.trijet.integration.cluster.TestCluster.await;
import static io.trijet.integration.limits.LoadedNode.MIB;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.trijet.harness.cluster.ShortProcess;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.FrameCodec;
import io.trijet.protocol.ResponseCode;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/// The limits of remoting connections and frames, one after the other on one cluster.
@Tag("long")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class RemotingPortLimitsTest {
    private final DefaultCluster cluster = DefaultCluster.start();
    private LoadedNode node;

    RemotingPortLimitsTest() throws Exception {}

    @BeforeEach
    void connect() throws Exception {
        node = new LoadedNode(cluster);
    }

    @AfterEach
    void recover() throws Exception {
        node.requireRecovery();
    }

    @AfterAll
    void stop() {
        cluster.close();
    }

    @Test
    @Tag("limit:max-connections")
    void ten_thousand_connections_are_served_and_the_next_is_closed_on_every_port() throws Exception {
        connectUntilClosed(10_000);

        var nameServer = new RawClient(node.socket(node.plan().namesrv()));
        var grpc = new RawClient(node.socket(node.plan().grpc()));
        await("both to be closed").until(() -> nameServer.isClosedByNode() && grpc.isClosedByNode());
        assertThat(node.usedBytes("clients")).isGreaterThan(10_000 * 1_900);
    }

    @Test
    @Tag("limit:files-kept")
    void clients_leave_the_node_512_of_its_file_descriptors() throws Exception {
        var pid = "--pid=" + cluster.nodes().process(node.plan().name()).pid();
        var usual = ShortProcess.require("prlimit", pid, "--nofile", "--output=SOFT", "--noheadings");
        ShortProcess.require("prlimit", pid, "--nofile=800:");
        try {
            connectUntilClosed(800 - 512);
        } finally {
            ShortProcess.require("prlimit", pid, "--nofile=" + usual.strip() + ":");
        }
    }

    private void connectUntilClosed(long limit) throws Exception {
        var refused = node.counter("client_connections_refused");
        assertThatIOException().isThrownBy(() -> {
            for (int i = 0; i <= limit; i++) node.remoting().call(LoadedNode.query(0));
        });
        await("the limit").until(node::connectionCount, count -> count == limit);
        assertThat(refused.call()).isPositive();
    }

    @Test
    @Tag("limit:frame-limit")
    void a_frame_above_16_mebibytes_is_rejected_and_one_16_times_as_long_closes_the_connection() throws Exception {
        var client = node.remoting();
        client.write(LoadedNode.frameOf(16 * MIB + 1));
        assertThat(client.read().remark()).contains("exceeds the maximum");
        client.write(LoadedNode.frameOf(16 * MIB));
        assertThat(client.read().code()).isEqualTo(ResponseCode.SUCCESS);

        client.write(ByteBuffer.wrap(LoadedNode.frameOf(100)).putInt(256 * MIB).array());
        assertThatIOException().isThrownBy(client::read);
    }

    @Test
    @Tag("limit:header-bytes")
    void a_header_above_64_kibibytes_is_rejected() throws Exception {
        var client = node.remoting();
        int room = 65_536 + FrameCodec.PREFIX_BYTES - RawClient.encode(withFields(1, 0), 0).length;
        assertThat(client.call(withFields(1, room + 1)).remark()).contains("65536");
        assertThat(client.call(withFields(1, room)).code()).isEqualTo(ResponseCode.SUCCESS);
    }

    @Test
    @Tag("limit:header-fields")
    void a_header_with_more_than_128_fields_is_rejected() throws Exception {
        var client = node.remoting();
        int room = 128 - LoadedNode.query(0).fields().count();
        assertThat(client.call(withFields(room + 1, 1)).remark()).contains("128");
        assertThat(client.call(withFields(room, 1)).code()).isEqualTo(ResponseCode.SUCCESS);
    }

    private static Frame withFields(int count, int valueChars) {
        var query = LoadedNode.query(0);
        var fields = Fields.builder().addAll(query.fields());
        for (int i = 0; i < count; i++) fields.add("field" + i, "x".repeat(valueChars));
        return query.withFields(fields.build());
    }

    @Test
    @Tag("limit:unfinished-limit")
    void incomplete_frames_above_64_mebibytes_cost_the_largest_its_connection() throws Exception {
        var received = node.counter("client_bytes_received");
        var closed = node.counter("client_inbound_full");
        var frame = LoadedNode.frameOf(16 * MIB);
        int sent = frame.length - 1_000;
        var largest = node.remoting();
        var others = List.of(node.remoting(), node.remoting(), node.remoting());
        largest.write(Arrays.copyOf(frame, sent + 1));
        for (var other : others) other.write(Arrays.copyOf(frame, sent));
        await("the frames to arrive").until(received, bytes -> bytes > 4L * sent);
        assertThat(closed.call()).isZero();

        assertThat(node.remoting().call(LoadedNode.query(4 * MIB)).code()).isEqualTo(ResponseCode.SUCCESS);

        assertThatIOException().isThrownBy(largest::read);
        for (var other : others) {
            other.write(Arrays.copyOfRange(frame, sent, frame.length));
            assertThat(other.read().code()).isEqualTo(ResponseCode.SUCCESS);
        }
        assertThat(closed.call()).isOne();
    }

    @Test
    @Tag("limit:outbound-pause")
    void the_requests_of_a_client_with_4_mebibytes_unread_wait_until_it_reads() throws Exception {
        pullWithoutReading(1, 4 * MIB);
    }

    @Test
    @Tag("limit:outbound-total")
    void with_64_mebibytes_unread_in_all_each_client_with_unread_responses_waits() throws Exception {
        pullWithoutReading(30, 64 * MIB);
    }

    /// Each client asks for 14 MB. The node queues what the limit allows, serves others, and sends the rest later.
    private void pullWithoutReading(int clientCount, long limitBytes) throws Exception {
        int pulls = 60;
        var pull = LoadedNode.pull(node.fill(node.topic(), 32, LoadedNode.COPIED_BYTES));
        var paused = node.counter("client_reading_paused");
        var clients = new ArrayList<RawClient>();
        while (clients.size() < clientCount) clients.add(node.remoting());
        for (var client : clients) client.startWriting(pulls, _ -> pull).get();

        await("every client to be paused").until(paused, count -> count >= clientCount);
        // Reading resumes at a quarter of outbound-pause, and the kernel takes a part of what was queued.
        await("the limit").until(() -> node.usedBytes("network"), bytes -> bytes >= limitBytes - 3 * MIB);
        assertThat(node.remoting().call(pull).code()).isEqualTo(ResponseCode.SUCCESS);
        assertThat(node.usedBytes("network")).isLessThan(limitBytes * 3 / 2);

        for (int i = 0; i < pulls; i++)
            for (var client : clients) assertThat(client.read().code()).isEqualTo(ResponseCode.SUCCESS);
    }

    @Test
    @Tag("limit:outbound-limit")
    void a_client_with_more_than_64_mebibytes_unread_is_closed() throws Exception {
        var closed = node.counter("client_stalled_closed");
        var topic = node.topic();
        var within = LoadedNode.waitingFor(topic, 64, node.remoting());
        var above = LoadedNode.waitingFor(topic, 72, node.remoting());

        node.fill(topic, 1, MIB - 1_000);

        await("a connection to be closed").until(closed, count -> count == 1);
        await("its end").until(above::isClosedByNode);
        for (int i = 0; i < 64; i++) assertThat(within.read().code()).isEqualTo(ResponseCode.SUCCESS);
    }
}
