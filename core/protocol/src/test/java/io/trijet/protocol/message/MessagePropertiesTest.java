// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.message;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.apache.rocketmq.common.message.MessageDecoder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class MessagePropertiesTest {
    private static final MessageProperties KEYS_AND_TAGS =
            MessageProperties.ofEncoded("KEYS\u0001k1 k2\u0002TAGS\u0001a\u0002");

    private static Map<String, String> read(MessageProperties properties) {
        var map = new HashMap<String, String>();
        properties.forEach(map::put);
        return map;
    }

    @Test
    void a_property_is_found_without_decoding_the_others() {
        assertThat(KEYS_AND_TAGS.get("KEYS")).contains("k1 k2");
        assertThat(KEYS_AND_TAGS.get("TAGS")).contains("a");
        assertThat(KEYS_AND_TAGS.get("TAG")).isEmpty();
        assertThat(KEYS_AND_TAGS.get("EYS")).isEmpty();
        assertThat(KEYS_AND_TAGS.contains("KEYS")).isTrue();
        assertThat(KEYS_AND_TAGS.tagHash()).isEqualTo(97);
        assertThat(MessageProperties.NONE.tagHash()).isZero();
    }

    @Test
    void separators_are_found_at_any_position_and_beside_any_byte() {
        for (var filler : List.of("x", "\u0000", "\u0003", "\u0081", "\u0082"))
            for (int nameLength = 1; nameLength < 20; nameLength++)
                for (int valueLength = 1; valueLength < 20; valueLength++) {
                    var pairs = Map.of("n".repeat(nameLength), filler.repeat(valueLength), "last", filler);
                    var properties = MessageProperties.of(new TreeMap<>(pairs).reversed());
                    assertThat(read(properties)).isEqualTo(pairs);
                    assertThat(properties.get("last")).contains(filler);
                }
    }

    @Test
    void any_of_several_names_is_found_in_one_pass() {
        assertThat(KEYS_AND_TAGS.containsAny("DELAY", "TAGS")).isTrue();
        assertThat(KEYS_AND_TAGS.containsAny("DELAY", "KEY", "TAG", "EYS", "")).isFalse();
        assertThat(MessageProperties.NONE.containsAny("KEYS")).isFalse();
        assertThat(MessageProperties.ofEncoded("a\1b\2DELAY").containsAny("DELAY"))
                .isTrue();
        assertThat(MessageProperties.ofEncoded("DELAY\2a\1b").containsAny("DELAY"))
                .isFalse();
    }

    @Test
    void the_last_separator_may_be_missing_and_the_last_of_equal_names_counts() {
        assertThat(MessageProperties.ofEncoded("a\u0001b").get("a")).contains("b");
        assertThat(MessageProperties.ofEncoded("a\u00011\u0002a\u00012").get("a"))
                .contains("2");
        assertThat(MessageProperties.ofEncoded("a\u0001b")
                        .plus(MessageProperties.ofEncoded("c\u0001d\u0002"))
                        .get("c"))
                .contains("d");
    }

    @Test
    void edits_keep_the_others_and_their_order() {
        var edited = KEYS_AND_TAGS
                .edit()
                .set("TAGS", "b")
                .remove("KEYS")
                .setIfAbsent("NEW", "\u00e9")
                .setIfAbsent("TAGS", "c")
                .build();
        assertThat(edited).hasToString("{TAGS=b, NEW=\u00e9}");
        assertThat(KEYS_AND_TAGS).hasToString("{KEYS=k1 k2, TAGS=a}");
        assertThat(KEYS_AND_TAGS.with("TAGS", "z").get("TAGS")).contains("z");
        assertThat(KEYS_AND_TAGS.edit().remove("TAGS").build()).hasToString("{KEYS=k1 k2}");
        assertThat(KEYS_AND_TAGS.edit().remove("NONE").build()).isSameAs(KEYS_AND_TAGS);
        assertThat(KEYS_AND_TAGS.edit().set("X", "1").set("X", "2").build().get("X"))
                .contains("2");
    }

    @Test
    void a_value_from_a_client_cannot_add_a_property() {
        var properties = MessageProperties.NONE
                .edit()
                .setFromClient("a", "b\1c\2DELAY\1" + "3")
                .build();
        assertThat(properties.get("a")).contains("b\1c?DELAY\1" + "3");
        assertThat(properties.contains("DELAY")).isFalse();
    }

    @Test
    void separators_in_names_or_values_are_rejected() {
        assertThatThrownBy(() -> KEYS_AND_TAGS.with("a", "b\u0001c")).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> KEYS_AND_TAGS.with("a\u0002", "b")).isInstanceOf(IllegalArgumentException.class);
    }

    @ParameterizedTest
    @ValueSource(longs = {5, 6})
    void official_classes_agree_about_any_properties(long seed) {
        var random = new Random(seed);
        for (int i = 0; i < 500; i++) {
            var map = new HashMap<String, String>();
            for (int n = random.nextInt(10); n > 0; n--)
                map.put("k" + random.nextInt(20), "v\u4e2d" + random.nextInt());
            assertThat(read(MessageProperties.ofEncoded(MessageDecoder.messageProperties2String(map))))
                    .isEqualTo(map);
            assertThat(MessageDecoder.string2messageProperties(
                            MessageProperties.of(map).encodedText()))
                    .isEqualTo(map);
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {9, 10})
    void a_part_of_an_array_is_read_without_its_surroundings(long seed) {
        var random = new Random(seed);
        var names = List.of("K", "a", "KK", "DELAY", "TRAN_MSG", "n".repeat(40));
        for (int i = 0; i < 2_000; i++) {
            var before = randomText(names, random);
            var text = randomText(names, random);
            var array = (before + text + randomText(names, random)).getBytes(StandardCharsets.UTF_8);
            var part = MessageProperties.ofEncoded(array, before.length(), text.length());
            var copy = MessageProperties.ofEncoded(text);
            var official = MessageDecoder.string2messageProperties(text);

            assertThat(part).isEqualTo(copy).hasSameHashCodeAs(copy);
            assertThat(read(part)).isEqualTo(official);
            assertThat(part.hasIncompletePair()).isEqualTo(copy.hasIncompletePair());
            assertThat(part.with("K", "v")).isEqualTo(copy.with("K", "v"));
            assertThat(part.plus(part).encodedText())
                    .isEqualTo(text + (text.isEmpty() || text.endsWith("\2") ? "" : "\2") + text);
            for (var name : names) {
                assertThat(part.get(name).orElse(null)).isEqualTo(official.get(name));
                assertThat(part.contains(name)).isEqualTo(official.containsKey(name));
                assertThat(part.containsAny("other", name))
                        .isEqualTo(("\2" + text + "\1").contains("\2" + name + "\1"));
            }
        }
    }

    private static String randomText(List<String> words, Random random) {
        var text = new StringBuilder();
        for (int n = random.nextInt(16); n > 0; n--)
            text.append(
                    random.nextBoolean()
                            ? words.get(random.nextInt(words.size()))
                            : Character.toString(1 + random.nextInt(2)));
        return text.toString();
    }

    @ParameterizedTest
    @ValueSource(longs = {7, 8})
    void arbitrary_bytes_parse_to_the_same_properties_as_in_rocketmq(long seed) {
        var random = new Random(seed);
        for (int i = 0; i < 5_000; i++) {
            var bytes = new byte[random.nextInt(30)];
            for (int b = 0; b < bytes.length; b++) bytes[b] = (byte) "a\u0001\u0002K".charAt(random.nextInt(4));
            var properties = MessageProperties.ofEncoded(bytes);
            var official = MessageDecoder.string2messageProperties(properties.encodedText());
            assertThat(read(properties)).isEqualTo(official);
            assertThat(properties.edit().set("K", "v").build().get("K")).contains("v");
        }
    }

    @Test
    void appended_properties_behave_like_their_concatenation() {
        var texts = List.of("", "a", "a\1", "a\1x", "a\1y\2", "b\1z\2a", "\2", "a\1v\2b\1w\2");
        for (var first : texts) for (var second : texts) assertConcatenates(first, second);
    }

    private static void assertConcatenates(String first, String second) {
        var sum = MessageProperties.ofEncoded(first).plus(MessageProperties.ofEncoded(second));
        var plain = MessageProperties.ofEncoded(first + (first.isEmpty() || first.endsWith("\2") ? "" : "\2") + second);
        assertThat(sum).isEqualTo(plain).hasSameHashCodeAs(plain).hasToString(plain.toString());
        assertThat(sum.encodedText()).isEqualTo(plain.encodedText());
        assertThat(sum.get("a")).isEqualTo(plain.get("a"));
        assertThat(sum.contains("a")).isEqualTo(plain.contains("a"));
        assertThat(sum.containsAny("a")).isEqualTo(plain.containsAny("a"));
        assertThat(sum.hasIncompletePair()).isEqualTo(plain.hasIncompletePair());
        assertThat(sum.with("a", "n")).isEqualTo(plain.with("a", "n"));
        assertThat(sum.plus(sum)).isEqualTo(plain.plus(plain));
    }
}
