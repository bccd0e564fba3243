// SPDX-License-Identifier: Apache-2.0
package io.trijet.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.environment.Address;
import io.trijet.protocol.body.MessageQueue;
import io.trijet.protocol.message.MessageProperties;
import io.trijet.protocol.message.MessageSysFlag;
import io.trijet.protocol.message.StoredMessage;
import io.trijet.protocol.message.WireHost;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.zip.DeflaterOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class CopyBatchTest {
    private static final int ZLIB = MessageSysFlag.COMPRESSED | 3 << 8;
    private static final int ZSTD = MessageSysFlag.COMPRESSED | 2 << 8;
    private static final CopyMark MARK = new CopyMark("site", "broker-a", 3, 41);

    private static StoredMessage message(String topic, int sysFlag, byte[] body, MessageProperties properties) {
        var host = WireHost.of(new Address("10.0.0.1", 1));
        return new StoredMessage(
                topic,
                3,
                41,
                0,
                7,
                sysFlag,
                1_000,
                host,
                1_200,
                host,
                0,
                0,
                0,
                MemorySegment.ofArray(body),
                properties,
                body.length);
    }

    private static StoredMessage message(int sysFlag, byte[] body) {
        return message("orders", sysFlag, body, MessageProperties.NONE);
    }

    private static StoredMessage zipped(int plainBytes) throws IOException {
        var packed = new ByteArrayOutputStream();
        try (var out = new DeflaterOutputStream(packed)) {
            out.write(new byte[plainBytes]);
        }
        return message(ZLIB, packed.toByteArray());
    }

    private static CopyBatch batch(StoredMessage... originals) {
        return CopyBatch.of(List.of(originals), original -> Provenance.ofCopy(original, MARK, List.of()));
    }

    private static MessageProperties copied(Map<String, String> properties) {
        return batch(message("orders", 0, new byte[1], MessageProperties.of(properties)))
                .parts()
                .getFirst()
                .properties();
    }

    @Test
    void a_copy_has_the_originals_user_properties_and_its_origin() {
        var copy = copied(Map.of("KEYS", "k1", "TAGS", "t", "UNIQ_KEY", "unique", "colour", "green"));
        var all = new HashMap<String, String>();
        copy.forEach(all::put);
        assertThat(all)
                .isEqualTo(Map.of(
                        "KEYS",
                        "k1",
                        "TAGS",
                        "t",
                        "UNIQ_KEY",
                        "unique",
                        "colour",
                        "green",
                        "MIRRORED_FROM",
                        "site/broker-a/3/41",
                        "MIRRORED_TOPIC",
                        "orders",
                        "MIRRORED_ID",
                        "eeb16224cc18d929",
                        "MIRRORED_SENT_AT",
                        "1000",
                        "MIRRORED_STORED_AT",
                        "1200"));
        assertThat(CopyMark.of(message("orders", 0, new byte[1], copy))).contains(MARK);
        assertThat(batch(message(0, new byte[1])).parts().getFirst().flag()).isEqualTo(7);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"DELAY", "TIMER_DELAY_MS", "TIMER_DELIVER_MS", "TRAN_MSG", "PGROUP", "INNER_MULTI_DISPATCH"})
    void delivery_state_properties_of_the_original_are_not_copied(String name) {
        assertThat(copied(Map.of(name, "5")).contains(name)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"-", "a/b/c", "a/b/x/1", "a/b/1/2/", "a/b/-1/2", "a b/c/1/2"})
    void a_message_with_an_incomplete_mark_is_not_a_copy(String text) {
        assertThat(CopyMark.of(message("orders", 0, new byte[1], MessageProperties.NONE.with(CopyMark.PLACE, text))))
                .isEmpty();
    }

    @Test
    void a_copy_republished_to_another_topic_counts_as_an_original() {
        assertThat(CopyMark.of(message("invoices", 0, new byte[1], copied(Map.of()))))
                .isEmpty();
    }

    @Test
    void a_message_keeps_its_id_and_a_bounded_path_however_often_it_is_copied() {
        var queue = new MessageQueue("orders", "broker-a", 3);
        var message = message(0, new byte[1]);
        long id = QueueScan.Entry.of(queue, message).place().id();
        for (int hop = 0; hop < 2 * Provenance.MAX_EARLIER; hop++) {
            var provenance =
                    Provenance.ofCopy(message, MARK.plus(hop), List.of(new MirroredPlace("broker-b", 1, hop, -hop)));
            message = message.with(CopyProperties.of(message, provenance));
            assertThat(Provenance.of(message)).contains(provenance);
            assertThat(provenance.earlier()).hasSize(Math.min(hop, Provenance.MAX_EARLIER));
            assertThat(QueueScan.Entry.of(queue, message).place().id()).isEqualTo(id);
        }
    }

    @Test
    void a_copy_is_recognized_if_its_broker_name_contains_slashes() {
        var site = new OneQueueSite("orders");
        var original = site.store();
        for (var name : List.of("eu-d", "eu/d", "/eu/1/2/")) {
            var anchors = List.of(new MirroredPlace(name, 1, 2, 15), new MirroredPlace(name, 3, 4, 5));
            var provenance = Provenance.ofCopy(original, new CopyMark("site", name, 3, 41), anchors);
            assertThat(Provenance.of(site.store(provenance.on(original)))).contains(provenance);
        }
    }

    @Test
    void malformed_places_are_left_out() {
        assertThat(MirroredPlace.parseAll(";a/1/2;a/-1/2/f;a/1/2/fffffffffffffffff;a/1/2/f;b/1/2/f", 5))
                .containsExactly(new MirroredPlace("a", 1, 2, 15));
    }

    @Test
    void the_largest_property_is_dropped_if_the_mark_does_not_fit() {
        var copy = copied(Map.of("small", "x", "large", "y".repeat(32_700)));
        assertThat(copy.get("small")).contains("x");
        assertThat(copy.get(CopyProperties.LEFT_OUT)).contains("1");
        assertThat(copy.encodedBytes()).isLessThan(CopyProperties.MAX_BYTES);
    }

    @Test
    void a_property_that_grows_when_it_is_decoded_does_not_cost_the_copy_its_tag() {
        var malformed = ("TAGS\1t\2large\1" + "\u00ff".repeat(20_000)).getBytes(StandardCharsets.ISO_8859_1);
        var original = message("orders", 0, new byte[1], MessageProperties.ofEncoded(malformed));
        var copy = batch(original).parts().getFirst().properties();
        assertThat(copy.get("TAGS")).contains("t");
        assertThat(copy.get(CopyProperties.LEFT_OUT)).contains("1");
    }

    @Test
    void compressed_bodies_stay_as_they_are_unless_they_are_among_plain_ones() throws IOException {
        var alike = batch(zipped(500_000), zipped(500_000), zipped(500_000));
        assertThat(alike.sysFlag()).isEqualTo(ZLIB);
        assertThat(alike.parts()).hasSize(3);

        var mixed = batch(zipped(500_000), message(0, new byte[1]), zipped(500_000), zipped(500_000));
        assertThat(mixed.sysFlag()).isZero();
        assertThat(mixed.parts()).extracting(part -> part.body().byteSize()).containsExactly(500_000L, 1L, 500_000L);
    }

    @Test
    void a_body_that_cannot_be_decompressed_starts_a_new_batch() throws IOException {
        var plain = message(0, new byte[1]);
        for (var packed :
                List.of(message(ZSTD, new byte[9]), message(ZLIB, new byte[9]), zipped(CopyBatch.MAX_BYTES + 1))) {
            assertThat(batch(plain, packed).originals()).containsExactly(plain);
            assertThat(batch(packed, plain).sysFlag()).isEqualTo(packed.sysFlag());
        }
    }

    @Test
    void a_message_that_is_larger_than_a_batch_goes_alone() {
        assertThat(batch(message(0, new byte[4 << 20]), message(0, new byte[1])).parts())
                .hasSize(1);
    }
}
