// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker;

import static io.trijet.broker.StateClient.busy;
import static io.trijet.broker.StateClient.done;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.environment.MemoryShare;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.ResponseCode;
import io.trijet.replication.ReplicationMode;
import io.trijet.replication.mode.ReplicationFactory;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/// Admission of queues and keys in a `raft` cluster whose follower n2 has a small heap.
final class IndexAdmissionTest {
    private static final int SMALL_HEAP = 1 << 20;
    private static final int MAX_KEYS = SMALL_HEAP / 1600;

    private final TestCluster cluster = new TestCluster(ReplicationMode.RAFT, 3);
    private final TestClient client;

    IndexAdmissionTest() {
        cluster.opener = ReplicationFactory::open;
        cluster.node(2).machine.heap(SMALL_HEAP);
        cluster.start();
        cluster.until(() -> cluster.node(0).leads(0));
        cluster.pass(Duration.ofSeconds(3));
        client = new TestClient(cluster, cluster.node(0));
    }

    private static Fields.Builder to(String topic, int queueId) {
        var common = Fields.of("a", "pg", "b", topic, "c", "TBW102", "d", "4", "f", "0", "g", "1", "h", "0");
        return Fields.builder().addAll(common).add("e", queueId);
    }

    /// A message for each count, which includes its unique key.
    private Frame sendBatch(int... keyCounts) {
        var body = ByteBuffer.allocate(4096);
        for (int count : keyCounts) {
            var text = "UNIQ_KEY\u0001u\u0002KEYS\u0001" + "k ".repeat(count - 1) + "\u0002";
            var properties = text.getBytes(StandardCharsets.UTF_8);
            body.putInt(23 + properties.length).put(new byte[12]).putInt(1).put((byte) 0);
            body.putShort((short) properties.length).put(properties);
        }
        var fields = to("T", 0).add("m", "true").build();
        return client.ask(RequestCode.SEND_BATCH_MESSAGE, fields, MemorySegment.ofBuffer(body.flip()));
    }

    private String maxOffset(String topic) {
        var end = client.ask(RequestCode.GET_MAX_OFFSET, Fields.of("topic", topic, "queueId", "0"));
        return TestClient.field(end, "offset");
    }

    @Test
    void a_batch_has_at_most_the_keys_that_the_smallest_replica_holds() {
        done(sendBatch(300, MAX_KEYS - 300));

        var rejected = sendBatch(301, MAX_KEYS - 300);

        assertThat(rejected.code()).isEqualTo(ResponseCode.MESSAGE_ILLEGAL);
        assertThat(rejected.remark()).contains("more than " + MAX_KEYS + " keys");
        done(sendBatch(301));
        assertThat(maxOffset("T")).isEqualTo("3");
    }

    private Frame send(Fields.Builder fields) {
        return client.ask(RequestCode.SEND_MESSAGE_V2, fields.build(), TestClient.bytes("m"));
    }

    @Test
    void at_the_budget_a_new_queue_is_busy_but_takes_retries_and_dead_letters() {
        done(new StateClient(client, "broker-a").putGroup("g", 1));
        var last = done(send(to("t0", 0)));
        for (int queue = 1; queue < 400 && last.code() == 0; queue++) last = send(to("t" + queue / 4, queue % 4));
        assertThat(busy(last)).contains("memory budget for indexes");

        done(send(to("t0", 0)));
        done(send(to("%RETRY%g", 0).add("j", 1)));
        done(send(to("%RETRY%g", 0).add("j", 2)));

        assertThat(maxOffset("%DLQ%g")).isEqualTo("1");
    }

    @Test
    void a_topic_that_cannot_be_created_holds_no_memory_for_its_queue() {
        var state = new StateClient(client, "broker-a");
        int keys = 0;
        for (int length : new int[] {4000, 1})
            while (state.putValue("k" + keys, length).code() == 0) keys++;
        var memory = cluster.node(0).broker().parts().environment().memory();
        long before = memory.usedBytes(MemoryShare.INDEXES);

        assertThat(busy(send(to("new".repeat(20), 0)))).contains("memory budget for state");

        assertThat(memory.usedBytes(MemoryShare.INDEXES)).isEqualTo(before);
    }

    @Test
    void a_former_leader_frees_the_memory_of_queues_that_got_no_message() {
        done(send(to("T", 0)));
        var undecided = "TRAN_MSG\u0001true\u0002PGROUP\u0001pg\u0002";
        for (int queue = 1; queue < 4; queue++) done(send(to("T", queue).add("i", undecided)));
        cluster.pass(Duration.ofSeconds(1));
        assertThat(indexBytes(0)).isGreaterThan(indexBytes(1));

        cluster.node(0)
                .broker()
                .transfer(TestCluster.SHARD, cluster.node(1).machine.id(), _ -> {});
        cluster.until(() -> cluster.node(1).leads(0));
        cluster.pass(Duration.ofSeconds(1));

        assertThat(indexBytes(0)).isEqualTo(indexBytes(1));
    }

    private long indexBytes(int node) {
        return cluster.node(node).machine.environment().memory().usedBytes(MemoryShare.INDEXES);
    }
}
