// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker;

import static io.trijet.broker.ConsumerWorld.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.cluster.BrokerMetric;
import io.trijet.dispatch.route.RequestRouter;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.FrameCodec;
import io.trijet.protocol.Limits;
import io.trijet.protocol.MalformedFrameException;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.Response;
import io.trijet.protocol.body.SettingsChange;
import io.trijet.storage.Retention;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Bytes that are not UTF-8 triple in size when they are decoded and encoded again. Each test also runs with ASCII.
final class MalformedTextTest {
    private static final String LONG_TEXT = "~".repeat(25_000);

    private final ConsumerWorld world = ConsumerWorld.single();
    private final ClientLine line = world.connect();

    MalformedTextTest() {
        world.createTopic("T", 1);
    }

    @ParameterizedTest
    @ValueSource(ints = {'x', 0xff})
    void a_delayed_message_with_a_long_id_is_cancelled_with_its_topic(int filler) throws MalformedFrameException {
        var send = Fields.builder()
                .addAll(Fields.of("a", "p", "b", "T", "c", "TBW102", "d", "1", "e", "0", "f", "0", "g", "0", "h", "0"))
                .add("i", "DELAY\u00012\u0002UNIQ_KEY\u0001" + LONG_TEXT.substring(0, 12_000) + "\u0002")
                .build();
        ask(RequestCode.SEND_MESSAGE_V2, filled(send, filler), ConsumerWorld.bytes("m"));
        ask(RequestCode.DELETE_TOPIC_IN_BROKER, Fields.of("topic", "T"), Response.NO_BODY);
        world.world.runFor(10 * SECOND);

        assertThat(world.leader().count(BrokerMetric.DELAYED_DELIVERED)).isOne();
    }

    @ParameterizedTest
    @ValueSource(ints = {'x', 0xff})
    void a_pull_with_a_long_field_name_waits_for_its_quota(int filler) throws MalformedFrameException {
        for (int i = 0; i < 3; i++) world.send("T", 0, "m");
        world.heartbeat(world.leader(), line, "c", "g", "T", "*");
        var quota = new SettingsChange(new TreeMap<>(Map.of("quota-out", "1/s")), List.of());
        ask(RequestCode.CHANGE_SETTINGS, Fields.of("scope", "topic:T"), quota.encode());
        var pull = Fields.builder().addAll(ConsumerWorld.pull("g", "T", 0, 0)).add(LONG_TEXT, "");

        for (int i = 0; i < 2; i++) ask(RequestCode.PULL_MESSAGE, filled(pull.build(), filler), Response.NO_BODY);

        assertThat(world.leader().count(BrokerMetric.REQUESTS_SLOWED_BY_QUOTA)).isPositive();
    }

    @ParameterizedTest
    @ValueSource(ints = {'x', 0xff})
    void the_deletion_of_a_long_name_leaves_the_index_readable(int filler) throws MalformedFrameException {
        ask(RequestCode.DELETE_TOPIC_IN_BROKER, filled(Fields.of("topic", LONG_TEXT), filler), Response.NO_BODY);
        world.leader()
                .restartWith(settings -> settings.with(new Retention.Limits(Duration.ofHours(1), 2 << 20, 85, 95)));
        world.settle();
        for (int i = 0; i < 12; i++) world.send("T", 0, "x".repeat(340_000));
        world.world.runFor(120 * SECOND);

        var pull = ConsumerWorld.pull("g", "T", 0, 11, 4, 0, "*", 1);
        assertThat(ConsumerWorld.messages(ask(RequestCode.PULL_MESSAGE, pull, Response.NO_BODY)))
                .hasSize(1);
    }

    private Frame ask(int code, Fields fields, MemorySegment body) {
        var answer = world.ask(world.leader(), line, code, fields, body);
        assertThat(answer.code()).as(answer.remark()).isZero();
        return answer;
    }

    /// Returns the fields as a node decodes them from a binary header in which the long text consists of `filler`.
    private static Fields filled(Fields fields, int filler) throws MalformedFrameException {
        var frame = FrameCodec.encode(RequestRouter.requestFrame(0, fields, Response.NO_BODY));
        var text = new String(frame.toArray(ValueLayout.JAVA_BYTE), StandardCharsets.ISO_8859_1);
        var bytes = text.replace("~~~~", Character.toString(filler).repeat(4)).getBytes(StandardCharsets.ISO_8859_1);
        return FrameCodec.decode(MemorySegment.ofArray(bytes), Limits.DEFAULT).fields();
    }
}
