// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.environment.MemoryShare;
import io.trijet.protocol.EditRequest;
import io.trijet.protocol.Fields;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.GroupConfig;
import io.trijet.protocol.edit.BrokerSelection;
import io.trijet.protocol.edit.ConfigPatch;
import io.trijet.protocol.edit.Edit;
import io.trijet.protocol.json.JsonValue;
import java.lang.foreign.MemorySegment;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Administrative requests wait for a slow commit, on the leader (node 0) or on a node that forwards them.
final class DecodedBodiesTest {
    private static final long HEAP_BYTES = 16 << 20;
    private static final long FSYNC_NANOS = Duration.ofMillis(150).toNanos();

    private final TestCluster cluster = FloodingClient.cluster(HEAP_BYTES);

    /// Returns a preview with an invalid field, whose values take 2 bytes each as text and about 68 on the heap.
    private static MemorySegment preview(int valueCount) {
        var values = JsonValue.Array.of(Collections.nCopies(valueCount, JsonValue.Numeric.of(0)));
        var patch = ConfigPatch.NONE.with("retryMaxTimes", values);
        var edit = new Edit.PutGroup(GroupConfig.named("g"), patch, Edit.Mode.CREATE_OR_ALTER, BrokerSelection.ALL);
        return new EditRequest.PreviewEdits(List.of(edit)).encode();
    }

    private TestClient connect(int node) {
        return new TestClient(cluster, cluster.node(node));
    }

    @ParameterizedTest
    @CsvSource({"0, 16000, 2", "1, 16000, 2", "0, 1, 20", "1, 1, 20"})
    void waiting_requests_are_limited_by_their_decoded_size(int node, int valueCount, int servedCount) {
        cluster.nodes.forEach(each -> each.machine.disk().fsyncTakes(FSYNC_NANOS, FSYNC_NANOS));
        var group = GroupConfig.named("slow").encode();
        connect(0).send(RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP, Fields.NONE, group, 0);
        cluster.pass(Duration.ofMillis(20));
        var clients = Stream.generate(() -> connect(node)).limit(20).toList();
        var body = preview(valueCount);

        clients.forEach(client -> client.send(RequestCode.PREVIEW_EDITS, Fields.NONE, body, 0));
        cluster.pass(Duration.ofSeconds(2));

        assertThat(clients)
                .filteredOn(client -> !client.isClosed && client.answer(1).code() != ResponseCode.SYSTEM_BUSY)
                .hasSize(servedCount);
        var memory = cluster.node(node).machine.environment().memory();
        assertThat(memory.rejectionCount(MemoryShare.REQUESTS)).isEqualTo(clients.size() - servedCount);
        assertThat(memory.usedBytes(MemoryShare.REQUESTS)).isZero();
    }

    @Test
    void a_small_request_is_served_while_sends_fill_the_budget() {
        cluster.nodes.forEach(each -> each.machine.disk().fsyncTakes(FSYNC_NANOS, FSYNC_NANOS));
        var flood = new FloodingClient(cluster.node(0), TestCluster.SHARD, Optional.empty());
        flood.send(5_000, TestClient.bytes("x"), 0);
        assertThat(flood.busy).isNotEmpty();

        var response = connect(0).ask(RequestCode.PREVIEW_EDITS, Fields.NONE, preview(1));

        assertThat(response.code()).isEqualTo(ResponseCode.INVALID_PARAMETER);
    }
}
