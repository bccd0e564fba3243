// SPDX-License-Identifier: Apache-2.0
package io.trijet.session;

import static io.trijet.session.SimulatedGrpcCluster.TOPIC;
import static io.trijet.session.TestClient.GROUP;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.cluster.BrokerMetric;
import io.trijet.grpc.wire.Code;
import io.trijet.grpc.wire.Encoding;
import io.trijet.grpc.wire.Message;
import io.trijet.grpc.wire.ReceiveMessageRequest;
import io.trijet.protocol.Fields;
import io.trijet.protocol.RequestCode;
import io.trijet.replication.FeatureLevel;
import io.trijet.session.HandoverTest.Kind;
import io.trijet.session.call.Times;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.zip.DeflaterOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/// Pops whose compressed bodies exceed the 16 MiB that a node decompresses for one response. Node 0 is the leader.
final class LargeBodiesTest {
    private static final int MIB = 1 << 20;

    private SimulatedGrpcCluster cluster = new SimulatedGrpcCluster();
    private Kind kind = Kind.PUSH;
    private int receiveCount;

    LargeBodiesTest() throws IOException {}

    /// Creates a group without retries, so that an attempt that counts wrongly would make a dead letter.
    private TestClient join(Kind wanted, String language) {
        kind = wanted;
        cluster.createGroup(GROUP, "{\"retryMaxTimes\":0,\"consumeMessageOrderly\":" + (kind == Kind.ORDERED) + "}");
        var consumer = new TestClient(cluster, 1, Map.of("x-mq-client-id", "worker", "x-mq-language", language));
        assertThat(consumer.withStream().receive()).isEmpty();
        return consumer;
    }

    private void sendCompressed(int... bodyBytes) throws IOException {
        var fields = Fields.of("a", "p", "b", TOPIC, "c", "TBW102", "d", "1", "e", "0", "f", "1", "g", "1", "h", "0");
        for (int bytes : bodyBytes) {
            var zipped = new ByteArrayOutputStream();
            try (var out = new DeflaterOutputStream(zipped)) {
                out.write(new byte[bytes]);
            }
            cluster.ask(0, RequestCode.SEND_MESSAGE_V2, fields, MemorySegment.ofArray(zipped.toByteArray()));
        }
    }

    private ReceiveMessageRequest.Builder request(int seconds) {
        var request = kind == Kind.SIMPLE
                ? TestClient.receivingSimply(TOPIC)
                : TestClient.receiving(TOPIC).setAttemptId("receive-" + receiveCount++);
        return request.setLongPollingTimeout(Times.duration(1000L * seconds));
    }

    /// Acknowledges the messages, and returns each as `OFFSET/ATTEMPT: SIZE`, in whole MiB.
    private static List<String> process(TestClient consumer, List<Message> messages) {
        var shown = new ArrayList<String>();
        for (var message : messages) {
            assertThat(consumer.acknowledge(message)).isEqualTo(Code.OK);
            var system = message.getSystemProperties();
            shown.add(system.getQueueOffset() + "/" + system.getDeliveryAttempt() + ": "
                    + message.getBody().size() / MIB);
        }
        return shown;
    }

    private List<String> processNext(TestClient consumer, int seconds) {
        return process(consumer, consumer.receive(request(seconds)));
    }

    @ParameterizedTest
    @CsvSource({
        "PUSH, NODE_JS, true",
        "ORDERED, NODE_JS, true",
        "SIMPLE, NODE_JS, true",
        "ORDERED, NODE_JS, false",
        "PUSH, DOTNET, true"
    })
    @Tag("long")
    void bodies_beyond_the_limit_follow_in_later_responses_as_the_first_attempt(
            Kind wanted, String language, boolean isUpgraded) throws IOException {
        if (!isUpgraded) cluster = SimulatedGrpcCluster.atLevel(FeatureLevel.OFFERS - 1);
        var consumer = join(wanted, language);
        sendCompressed(8 * MIB, 8 * MIB, 1, 8 * MIB, 8 * MIB, 2);

        assertThat(processNext(consumer, 1)).containsExactly("0/1: 8", "1/1: 8");
        assertThat(processNext(consumer, 1)).containsExactly("2/1: 0", "3/1: 8");
        assertThat(processNext(consumer, 1)).containsExactly("4/1: 8", "5/1: 0");
        assertThat(processNext(consumer, 20)).isEmpty();
    }

    @Test
    void an_ordered_group_gets_the_rest_only_when_it_has_acknowledged_the_first_part() throws IOException {
        var consumer = join(Kind.ORDERED, "NODE_JS");
        sendCompressed(8 * MIB, 8 * MIB, MIB, MIB);
        var first = consumer.receive(request(1));

        process(consumer, first.subList(0, 1));
        assertThat(processNext(consumer, 10)).isEmpty();
        process(consumer, first.subList(1, 2));

        assertThat(processNext(consumer, 1)).containsExactly("2/1: 1", "3/1: 1");
    }

    @ParameterizedTest
    @EnumSource
    void the_rest_keeps_its_attempt_if_the_leader_hangs_as_it_is_released(Kind wanted) throws IOException {
        var consumer = join(wanted, "NODE_JS");
        sendCompressed(9 * MIB, 9 * MIB);
        var first = consumer.receive(request(1));

        cluster.node(0).machine().pause();
        cluster.pass(TestClient.TIMEOUT);

        assertThat(process(consumer, first)).containsExactly("0/1: 9");
        assertThat(processNext(consumer, 5)).containsExactly("1/1: 9");
    }

    @Test
    void the_rest_keeps_its_attempt_if_no_leader_responds_until_its_first_release_has_failed() throws IOException {
        var consumer = join(Kind.SIMPLE, "NODE_JS");
        sendCompressed(9 * MIB, 9 * MIB);
        var first = consumer.receive(request(1).setInvisibleDuration(Times.duration(60_000)));

        cluster.node(0).machine().kill();
        cluster.node(2).machine().pause();
        cluster.pass(Duration.ofSeconds(8));
        cluster.node(2).machine().resume();
        cluster.pass(Duration.ofSeconds(5));

        assertThat(process(consumer, first)).containsExactly("0/1: 9");
        assertThat(processNext(consumer, 5)).containsExactly("1/1: 9");
    }

    @Test
    void a_body_that_alone_exceeds_the_limit_is_delivered_compressed_and_blocks_no_other() throws IOException {
        var consumer = join(Kind.ORDERED, "NODE_JS");
        sendCompressed(MIB, 16 * MIB + 1, 16 * MIB);

        assertThat(processNext(consumer, 1)).containsExactly("0/1: 1");
        assertThat(processNext(consumer, 1)).containsExactly("1/1: 0", "2/1: 16");
    }

    @Test
    void a_java_client_gets_the_rest_compressed_in_the_same_response() throws IOException {
        var consumer = join(Kind.PUSH, "JAVA");
        sendCompressed(9 * MIB, 9 * MIB);

        assertThat(consumer.receive(request(1)))
                .extracting(message -> message.getSystemProperties().getBodyEncoding())
                .containsExactly(Encoding.IDENTITY, Encoding.GZIP);
        assertThat(cluster.count(BrokerMetric.POP_RELEASED)).isZero();
    }
}
