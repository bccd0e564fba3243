// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.broker.log.BackupPiece;
import io.trijet.broker.log.ChecksumCaller;
import io.trijet.broker.log.LogChecksum;
import io.trijet.cluster.BrokerMetric;
import io.trijet.environment.Address;
import io.trijet.environment.Connection;
import io.trijet.environment.Environment;
import io.trijet.environment.Lane;
import io.trijet.environment.Meter;
import io.trijet.environment.Metric;
import io.trijet.environment.QueryCaller;
import io.trijet.environment.UntrustedStateError;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.FrameCodec;
import io.trijet.protocol.HeaderEncoding;
import io.trijet.protocol.PullSysFlag;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.message.MessageProperties;
import io.trijet.protocol.name.Language;
import io.trijet.replication.ReplicationMode;
import io.trijet.storage.StorageMetric;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.MemorySegment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// What an exception in the handling of a request ends. The leader's meter throws it, at a chosen step.
final class FailedRequestsTest implements Meter {
    private static final int NO_SUCH_CODE = 31_000;

    private final TestCluster cluster = new TestCluster(ReplicationMode.RAFT, 2);
    private final TestCluster.Node leader = cluster.node(0);
    private final Map<Metric, Runnable> faults = new HashMap<>();
    private final List<Throwable> survived = new ArrayList<>();
    private final List<Throwable> fatal = new ArrayList<>();

    @Override
    public void add(Metric metric, long amount) {
        faults.getOrDefault(metric, () -> {}).run();
    }

    @Override
    public void set(Metric metric, long value) {}

    @Override
    public void observe(Metric metric, long value) {}

    @BeforeEach
    void start() {
        leader.surroundings = real ->
                new Environment(real.clock(), real.lanes(), real.disk(), real.network(), real.randomness(), this);
        leader.machine.whenFailed(fatal::add);
        cluster.start();
        assertThat(client(0).sendMessage("T", "first").code()).isEqualTo(ResponseCode.SUCCESS);
    }

    private static void bug() {
        throw new NumberFormatException("soon");
    }

    private TestClient client(int node) {
        return new TestClient(cluster, cluster.node(node));
    }

    private void behaveAsAServer() {
        leader.machine.lane(TestCluster.SHARD).whenRequestFailed(survived::add);
    }

    private static int sendToNoQueue(TestClient client) {
        return client.sendMessage("T", 5000, "body", MessageProperties.of(Map.of()));
    }

    private void assertFailedAlone(Frame answer, TestClient client) {
        assertThat(answer.code()).isEqualTo(ResponseCode.SYSTEM_ERROR);
        assertThat(answer.remark()).contains("internal error");
        assertThat(survived).hasSize(1);
        faults.clear();
        assertThat(client.sendMessage("T", "next").code()).isEqualTo(ResponseCode.SUCCESS);
        assertThat(fatal).isEmpty();
    }

    @Test
    void an_exception_in_a_handler_fails_only_its_request() {
        behaveAsAServer();
        faults.put(BrokerMetric.SENDS_REFUSED, FailedRequestsTest::bug);
        var client = client(0);
        assertFailedAlone(client.await(sendToNoQueue(client)), client);
    }

    @Test
    void a_stack_overflow_in_a_forwarded_request_fails_only_that_request() {
        behaveAsAServer();
        faults.put(BrokerMetric.SENDS_REFUSED, () -> {
            throw new StackOverflowError();
        });
        var client = client(1);
        assertFailedAlone(client.await(sendToNoQueue(client)), client);
    }

    @Test
    void an_exception_before_a_request_is_routed_fails_only_that_request() {
        behaveAsAServer();
        faults.put(BrokerMetric.REQUESTS_UNKNOWN, FailedRequestsTest::bug);
        var client = client(0);
        assertFailedAlone(client.ask(NO_SUCH_CODE, Fields.NONE), client);
    }

    @Test
    void an_exception_in_a_pull_that_waited_fails_only_that_pull() {
        behaveAsAServer();
        var client = client(0);
        int pull = client.send(
                RequestCode.PULL_MESSAGE,
                Fields.builder()
                        .add("consumerGroup", "g")
                        .add("topic", "T")
                        .add("queueId", 1)
                        .add("queueOffset", 0)
                        .add("maxMsgNums", 1)
                        .add("sysFlag", PullSysFlag.SUSPEND | PullSysFlag.SUBSCRIPTION)
                        .add("commitOffset", 0)
                        .add("suspendTimeoutMillis", 15_000)
                        .add("subscription", "*")
                        .add("subVersion", 0)
                        .build());
        cluster.pass(Duration.ofSeconds(1));
        assertThat(client.isAnswered(pull)).isFalse();

        faults.put(BrokerMetric.MESSAGES_OUT, FailedRequestsTest::bug);
        int send = client.sendMessage("T", 1, "body", MessageProperties.of(Map.of()));
        assertThat(client.await(send).code()).isEqualTo(ResponseCode.SUCCESS);
        assertFailedAlone(client.await(pull), client);
    }

    /// A connection on which every answer throws.
    private static final class BrokenConnection implements Connection {
        private boolean isClosed;

        @Override
        public Address remote() {
            return new Address("10.0.1.1", 1);
        }

        @Override
        public void push(MemorySegment bytes) {
            bug();
        }

        @Override
        public void close(String why) {
            isClosed = true;
        }

        @Override
        public void onClosed(Lane lane, Runnable whenClosed) {}
    }

    private void assertAnswerFailsAlone(int code, Fields fields) {
        behaveAsAServer();
        var connection = new BrokenConnection();
        var frame = new Frame(
                HeaderEncoding.JSON, code, Language.JAVA, FrameCodec.VERSION, 1, 0, null, fields, Response.NO_BODY);
        leader.machine.lane(TestCluster.SHARD).post(() -> leader.broker().handle(frame, connection, 0));
        cluster.until(() -> connection.isClosed || !fatal.isEmpty());
        assertThat(fatal).isEmpty();
        assertThat(survived).hasSize(1);
    }

    @Test
    void an_exception_in_a_later_step_of_a_search_by_tag_leaves_room_for_the_next_search() {
        var search = Fields.builder()
                .add("topic", "T")
                .add("key", "tag")
                .add("indexType", "T")
                .add("maxNum", 1)
                .add("beginTimestamp", 0)
                .add("endTimestamp", Long.MAX_VALUE)
                .build();
        assertAnswerFailsAlone(RequestCode.QUERY_MESSAGE, search);
        assertThat(client(0).ask(RequestCode.QUERY_MESSAGE, search).code()).isEqualTo(ResponseCode.QUERY_NOT_FOUND);
    }

    @Test
    void an_exception_in_a_later_step_of_a_backup_piece_is_reported_to_its_caller() {
        behaveAsAServer();
        var isFailed = new AtomicBoolean();
        leader.broker().backupPiece(TestCluster.SHARD, 0, new QueryCaller<>() {
            @Override
            public void accept(BackupPiece piece) {
                bug();
            }

            @Override
            public void failed() {
                isFailed.set(true);
            }
        });
        cluster.until(() -> isFailed.get() || !fatal.isEmpty());
        assertThat(fatal).isEmpty();
    }

    @Test
    void an_exception_in_a_later_step_of_a_checksum_is_reported_to_its_caller() {
        behaveAsAServer();
        var reported = new ArrayList<String>();
        leader.broker().checksum(TestCluster.SHARD, 0, Long.MAX_VALUE, new ChecksumCaller() {
            private int steps;

            @Override
            public boolean isGone() {
                if (++steps == 2) bug();
                return false;
            }

            @Override
            public void done(LogChecksum checksum) {
                reported.add("done");
            }

            @Override
            public void rejected(String why) {
                reported.add(why);
            }
        });
        cluster.until(() -> !reported.isEmpty() || !fatal.isEmpty());
        assertThat(fatal).isEmpty();
        assertThat(reported).singleElement().asString().contains("internal error");
    }

    @Test
    void an_exception_after_an_append_fails_only_its_request() {
        behaveAsAServer();
        faults.put(BrokerMetric.MESSAGES_IN, FailedRequestsTest::bug);
        var client = client(0);

        assertFailedAlone(client.sendMessage("T", "stored"), client);
        assertThat(TestClient.field(client.sendMessage("T", "fourth"), "queueOffset"))
                .isEqualTo("3");
    }

    private static Fields sendFields() {
        return Fields.builder()
                .add("producerGroup", "p")
                .add("topic", "T")
                .add("defaultTopic", "TBW102")
                .add("defaultTopicQueueNums", 4)
                .add("queueId", 0)
                .add("sysFlag", 0)
                .add("bornTimestamp", 1)
                .add("flag", 0)
                .build();
    }

    @Test
    void an_exception_in_the_response_to_a_send_closes_only_its_connection() {
        assertAnswerFailsAlone(RequestCode.SEND_MESSAGE, sendFields());

        assertThat(TestClient.field(client(0).sendMessage("T", "third"), "queueOffset"))
                .isEqualTo("2");
    }

    @Test
    void an_exception_in_the_middle_of_an_append_ends_the_node() {
        behaveAsAServer();
        var body = MemorySegment.ofArray(new byte[600_000]);
        var send = new Frame(
                HeaderEncoding.JSON,
                RequestCode.SEND_MESSAGE,
                Language.JAVA,
                FrameCodec.VERSION,
                1,
                0,
                null,
                sendFields(),
                body);
        // The second record does not fit into the log's buffer, so its append writes the first.
        leader.machine.lane(TestCluster.SHARD).post(() -> {
            faults.put(StorageMetric.WRITTEN_BYTES, FailedRequestsTest::bug);
            for (int i = 0; i < 2; i++) leader.broker().handle(send, new BrokenConnection(), 0);
        });
        cluster.until(() -> !fatal.isEmpty());

        assertThat(fatal.getFirst()).isInstanceOf(UntrustedStateError.class);
        assertThat(survived).isEmpty();
    }

    @Test
    void a_fault_of_the_disk_ends_the_node() {
        behaveAsAServer();
        faults.put(BrokerMetric.SENDS_REFUSED, () -> {
            throw new UncheckedIOException(new IOException("input/output error"));
        });
        sendToNoQueue(client(0));
        cluster.until(() -> !fatal.isEmpty());
        assertThat(survived).isEmpty();
    }

    @Test
    void the_simulator_does_not_hide_an_exception_that_a_server_survives() {
        faults.put(BrokerMetric.SENDS_REFUSED, FailedRequestsTest::bug);
        sendToNoQueue(client(0));
        cluster.until(() -> !fatal.isEmpty());
        assertThat(fatal.getFirst()).isInstanceOf(NumberFormatException.class);
    }

    @Test
    void an_exception_while_a_message_is_read_for_a_consumer_fails_only_that_request() {
        behaveAsAServer();
        var client = client(0);
        var id = TestClient.field(client.sendMessage("T", "the corrupt one"), "msgId");
        cluster.pass(Duration.ofSeconds(1));
        leader.rot("the corrupt one");
        faults.put(BrokerMetric.DAMAGED_READS, FailedRequestsTest::bug);

        var answer = client.ask(RequestCode.CONSUME_MESSAGE_DIRECTLY, Fields.of("consumerGroup", "g", "msgId", id));

        assertFailedAlone(answer, client);
    }
}
