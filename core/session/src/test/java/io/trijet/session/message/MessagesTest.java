// SPDX-License-Identifier: Apache-2.0
package io.trijet.session.message;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.trijet.environment.Address;
import io.trijet.grpc.wire.Encoding;
import io.trijet.grpc.wire.Message;
import io.trijet.grpc.wire.MessageType;
import io.trijet.grpc.wire.Resource;
import io.trijet.grpc.wire.SystemProperties;
import io.trijet.protocol.message.MessageProperties;
import io.trijet.protocol.message.MessageSysFlag;
import io.trijet.protocol.message.PropertyNames;
import io.trijet.protocol.message.StoredMessage;
import io.trijet.protocol.message.WireHost;
import io.trijet.protocol.name.Language;
import io.trijet.session.call.Times;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.GZIPOutputStream;
import org.apache.rocketmq.common.compression.CompressionType;
import org.apache.rocketmq.common.compression.CompressorFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

final class MessagesTest {
    private static final String ID = "0102FC0000000146390B3AE32E00000000";
    private static final WireHost HOST = WireHost.of(new Address("127.0.0.1", 30911));

    /// As the official Java client sends it.
    static Message sent(Consumer<SystemProperties.Builder> more) {
        var system = SystemProperties.newBuilder()
                .setTag("tag")
                .addKeys("key-0")
                .addKeys("common")
                .setMessageId(ID)
                .setBodyEncoding(Encoding.IDENTITY)
                .setMessageType(MessageType.NORMAL)
                .setBornTimestamp(Times.point(1797867822603L))
                .setBornHost("vm");
        more.accept(system);
        return Message.newBuilder()
                .setTopic(Resource.newBuilder().setName("T"))
                .putUserProperties("number", "0")
                .setSystemProperties(system)
                .setBody(ByteString.copyFromUtf8("body 0"))
                .build();
    }

    private static StoredMessage stored(MessageProperties properties, int sysFlag, byte[] body) {
        return new StoredMessage(
                "T",
                3,
                1,
                3330,
                0,
                sysFlag,
                1797867824103L,
                HOST,
                1797867824129L,
                HOST,
                1,
                0,
                0,
                MemorySegment.ofArray(body),
                properties,
                100);
    }

    private static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    @Test
    void a_delivery_time_that_is_no_number_is_left_out() {
        var properties = MessageProperties.of(Map.of(PropertyNames.TIMER_DELIVER_MILLIS, "soon"));
        var message = Messages.toClient(stored(properties, 0, utf8("body")), "T", new BodyDecompressor(Language.JAVA));
        assertThat(message.getSystemProperties().hasDeliveryTimestamp()).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"1800000000000000, 253402300799", "-9223372036854775808, -62135596800", "1800000000000, 1800000000"})
    void a_delivery_timestamp_is_clamped_to_the_range_that_clients_can_read(String millis, long seconds) {
        var properties = MessageProperties.of(Map.of(PropertyNames.TIMER_DELIVER_MILLIS, millis));
        var message = Messages.toClient(stored(properties, 0, utf8("body")), "T", new BodyDecompressor(Language.JAVA));
        assertThat(message.getSystemProperties().getDeliveryTimestamp().getSeconds())
                .isEqualTo(seconds);
    }

    @Test
    void a_consumer_gets_the_body_and_properties_that_were_sent() {
        var properties = Messages.properties(sent(_ -> {}));
        assertThat(properties.get(PropertyNames.UNIQUE_KEY)).contains(ID);
        assertThat(properties.get(PropertyNames.TAGS)).contains("tag");
        assertThat(properties.get(PropertyNames.KEYS)).contains("key-0 common");

        var got = Messages.toClient(stored(properties, 0, utf8("body 0")), "T", new BodyDecompressor(Language.JAVA))
                .build();
        assertThat(got.getUserPropertiesMap()).containsOnlyKeys("number").containsEntry("number", "0");
        assertThat(got.getBody().toStringUtf8()).isEqualTo("body 0");
        var system = got.getSystemProperties();
        assertThat(system.getMessageId()).isEqualTo(ID);
        assertThat(system.getTag()).isEqualTo("tag");
        assertThat(system.getKeysList()).containsExactly("key-0", "common");
        assertThat(system.getMessageType()).isEqualTo(MessageType.NORMAL);
        assertThat(system.getDeliveryAttempt()).isEqualTo(2);
        assertThat(system.getStoreHost()).isEqualTo("127.0.0.1:30911");
        assertThat(system.getBodyDigest().getChecksum()).isEqualTo("2C2F1EDB5AAC06C6C201D1FE8916DE7D");
    }

    @Test
    void a_body_that_a_remoting_client_compressed_is_plain_for_clients_that_know_gzip_only() throws IOException {
        var zipped = new ByteArrayOutputStream();
        try (var out = new DeflaterOutputStream(zipped)) {
            out.write(utf8("body 0"));
        }
        var got = Messages.toClient(
                stored(Messages.properties(sent(_ -> {})), MessageSysFlag.COMPRESSED, zipped.toByteArray()),
                "T",
                new BodyDecompressor(Language.JAVA));
        assertThat(got.getBody().toStringUtf8()).isEqualTo("body 0");
        assertThat(got.getSystemProperties().getBodyEncoding()).isEqualTo(Encoding.IDENTITY);
    }

    /// One byte in the log may be a thousand at the client.
    @Test
    void bodies_that_would_take_too_much_memory_stay_compressed() throws IOException {
        var zipped = new ByteArrayOutputStream();
        try (var out = new DeflaterOutputStream(zipped)) {
            out.write(new byte[BodyDecompressor.MAX_BYTES / 2 + 1]);
        }
        var large = stored(MessageProperties.NONE, MessageSysFlag.COMPRESSED, zipped.toByteArray());
        var bodies = new BodyDecompressor(Language.JAVA);
        assertThat(Messages.toClient(large, "T", bodies).getSystemProperties().getBodyEncoding())
                .isEqualTo(Encoding.IDENTITY);
        var second = Messages.toClient(large, "T", bodies);
        assertThat(second.getSystemProperties().getBodyEncoding()).isEqualTo(Encoding.GZIP);
        assertThat(second.getBody().toByteArray()).isEqualTo(zipped.toByteArray());
    }

    @Test
    void the_message_type_is_derived_from_the_system_properties() {
        assertThat(Messages.typeOf(sent(_ -> {}))).isEqualTo(MessageType.NORMAL);
        assertThat(Messages.typeOf(sent(system -> system.setMessageGroup("a")))).isEqualTo(MessageType.FIFO);
        assertThat(Messages.typeOf(sent(system -> system.setDeliveryTimestamp(Times.point(1)))))
                .isEqualTo(MessageType.DELAY);
        assertThat(Messages.typeOf(sent(system -> system.setMessageType(MessageType.TRANSACTION))))
                .isEqualTo(MessageType.TRANSACTION);
    }

    /// Compresses as the official remoting client does.
    private static StoredMessage compressed(CompressionType type, byte[] body, UnaryOperator<byte[]> damage)
            throws IOException {
        return stored(
                MessageProperties.NONE,
                MessageSysFlag.COMPRESSED | type.getCompressionFlag(),
                damage.apply(CompressorFactory.getCompressor(type).compress(body, 5)));
    }

    private static byte[] text(int lineCount) {
        return utf8(IntStream.range(0, lineCount).mapToObj(i -> "order " + i).collect(Collectors.joining("\n")));
    }

    @ParameterizedTest
    @EnumSource(CompressionType.class)
    void every_compression_of_the_remoting_client_is_plain_for_node_js(CompressionType type) throws IOException {
        var bodies = new BodyDecompressor(Language.NODE_JS);
        // The last has several blocks in each format.
        for (var body : List.of(text(0), text(500), text(400_000))) {
            var got = Messages.toClient(compressed(type, body, bytes -> bytes), "T", bodies);

            assertThat(Arrays.equals(got.getBody().toByteArray(), body)).isTrue();
            assertThat(got.getSystemProperties().getBodyEncoding()).isEqualTo(Encoding.IDENTITY);
            assertThat(got.getSystemProperties().getBodyDigest()).isEqualTo(bodies.digest(got.getBody()));
        }
    }

    @ParameterizedTest
    @EnumSource(CompressionType.class)
    void an_oversized_or_truncated_body_is_corrupt_for_node_js_and_spares_the_others(CompressionType type)
            throws IOException {
        var bodies = new BodyDecompressor(Language.NODE_JS);
        var oversized = compressed(type, new byte[BodyDecompressor.MAX_BYTES + 1], bytes -> bytes);
        var truncated = compressed(type, text(500), bytes -> Arrays.copyOf(bytes, bytes.length / 2));

        for (var bad : List.of(oversized, truncated)) {
            var got = Messages.toClient(bad, "T", bodies);
            assertThat(got.getSystemProperties().getBodyEncoding()).isEqualTo(Encoding.IDENTITY);
            assertThat(got.getSystemProperties().getBodyDigest()).isNotEqualTo(bodies.digest(got.getBody()));
            assertThat(got.getBody().size()).isEqualTo(bad.body().byteSize());
        }
        var good = compressed(type, text(500), bytes -> bytes);
        assertThat(Messages.toClient(good, "T", bodies).getBody().toByteArray()).isEqualTo(text(500));
    }

    @ParameterizedTest
    @EnumSource(CompressionType.class)
    void the_work_for_a_response_of_oversized_bodies_is_bounded(CompressionType type) throws IOException {
        var bodies = new BodyDecompressor(Language.JAVA);
        var oversized = compressed(type, new byte[BodyDecompressor.MAX_BYTES + 1], bytes -> bytes);

        for (int i = 0; i < 32; i++) assertThat(bodies.of(oversized)).isEmpty();

        assertThat(bodies.inflatedBytes()).isLessThan(3 * BodyDecompressor.MAX_BYTES);
    }

    @ParameterizedTest
    @EnumSource(CompressionType.class)
    void no_damaged_byte_makes_the_conversion_throw(CompressionType type) throws IOException {
        var intact = compressed(type, text(50), bytes -> bytes);
        for (int at = 0; at < intact.body().byteSize(); at++) {
            var bytes = intact.body().toArray(ValueLayout.JAVA_BYTE);
            bytes[at] ^= 0x55;
            var damaged = stored(MessageProperties.NONE, intact.sysFlag(), bytes);

            var got = Messages.toClient(damaged, "T", new BodyDecompressor(Language.NODE_JS));

            assertThat(got.getSystemProperties().getBodyEncoding()).isEqualTo(Encoding.IDENTITY);
        }
    }

    @Test
    void a_gzip_body_reaches_node_js_unchanged() throws IOException {
        var zipped = new ByteArrayOutputStream();
        try (var out = new GZIPOutputStream(zipped)) {
            out.write(text(5));
        }
        var stored = stored(MessageProperties.NONE, MessageSysFlag.COMPRESSED, zipped.toByteArray());

        var got = Messages.toClient(stored, "T", new BodyDecompressor(Language.NODE_JS));

        assertThat(got.getSystemProperties().getBodyEncoding()).isEqualTo(Encoding.GZIP);
        assertThat(got.getBody().toByteArray()).isEqualTo(zipped.toByteArray());
    }
}
