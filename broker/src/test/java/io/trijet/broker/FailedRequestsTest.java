// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.environment.Environment;
import io.trijet.environment.Meter;
import io.trijet.environment.Metric;
import io.trijet.environment.UntrustedStateError;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.PullSysFlag;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.message.MessageProperties;
import io.trijet.replication.ReplicationMode;
import io.trijet.shard.BrokerMetric;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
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
        leader.machine.lane(TestCluster.GROUP).whenRequestFailed(survived::add);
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

    @Test
    void an_exception_after_an_append_ends_the_node() {
        behaveAsAServer();
        faults.put(BrokerMetric.MESSAGES_IN, FailedRequestsTest::bug);
        client(0).sendMessage("T", 0, "body", MessageProperties.of(Map.of()));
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
}
