// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.setting;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.protocol.body.GroupConfig;
import io.trijet.protocol.body.NamedConfig;
import io.trijet.protocol.body.TopicConfig;
import io.trijet.protocol.edit.ConfigPatch;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Walks over the declarations of all topic and group settings.
final class DeclaredSettingsTest {
    private static final TopicConfig TOPIC = TopicConfig.of("T", 8, 6);
    private static final GroupConfig GROUP = GroupConfig.named("G");

    @Test
    void every_declaration_is_in_its_list_with_a_key_and_a_stored_name_of_its_own() throws Exception {
        for (var each : Map.of(TopicSettings.class, TopicSettings.ALL, GroupSettings.class, GroupSettings.ALL)
                .entrySet()) {
            var declared = new ArrayList<Object>();
            for (var field : each.getKey().getDeclaredFields())
                if (field.getType() == Setting.class && Modifier.isStatic(field.getModifiers()))
                    declared.add(field.get(null));
            List<Setting<?, ?>> listed = List.copyOf(each.getValue().all());

            assertThat(declared).containsExactlyInAnyOrderElementsOf(listed);
            assertThat(listed.stream().map(Setting::key)).doesNotHaveDuplicates();
            assertThat(listed.stream().map(Setting::storedName)).doesNotHaveDuplicates();
        }
    }

    /// A node of an earlier version stores an attribute that it does not know, and ignores it.
    @Test
    void every_attribute_that_not_all_versions_know_has_a_requirement() {
        assertThat(Stream.concat(TopicSettings.ALL.attributes().stream(), GroupSettings.ALL.attributes().stream())
                        .filter(setting -> setting.requirement().isEmpty())
                        .map(Setting::key))
                .containsExactly("priority-factor");
    }

    @Test
    void every_example_is_stored_accepted_and_read_back() {
        roundTrip(TopicSettings.ALL, TOPIC);
        roundTrip(GroupSettings.ALL, GROUP);
    }

    private static <C extends NamedConfig<C>> void roundTrip(DeclaredSettings<C> settings, C initial) {
        for (var setting : settings.all()) {
            assertThat(setting.textIn(initial)).as(setting.key()).isEqualTo(setting.defaultText());
            assertThat(setting.requirementIn(initial)).as(setting.key()).isEmpty();
            for (var example : setting.type().input().examples()) {
                var patch = setting.patch(ConfigPatch.NONE, example);
                assertThat(patch.validate(initial)).isEmpty();
                var config = patch.applyTo(initial);

                assertThat(setting.canonical(example)).as(setting.key()).hasValue(setting.textIn(config));
                assertThat(settings.validateAttributes(config, Map.of())).isEmpty();
                assertThat(settings.validateFields(config)).isEmpty();
            }
        }
    }

    @Test
    void a_meaningless_stored_text_is_read_without_an_error_and_accepted_only_if_unchanged() {
        readJunk(TopicSettings.ALL, TOPIC);
        readJunk(GroupSettings.ALL, GROUP);
    }

    private static <C extends NamedConfig<C>> void readJunk(DeclaredSettings<C> settings, C initial) {
        for (var setting : settings.attributes())
            for (var junk : List.of("", "soon", "+1", "9".repeat(30))) {
                var config = with(initial, setting.storedName(), junk);

                assertThat(setting.textIn(config)).isNotNull();
                assertThat(settings.validateAttributes(config, config.attributes()))
                        .isEmpty();
                assertThat(settings.validateAttributes(config, Map.of()))
                        .as("%s=%s", setting, junk)
                        .isPresent();
            }
    }

    @ParameterizedTest
    @CsvSource({
        "reserve.time, 869999, true",
        "reserve.time, 870000, false",
        "reserve.time, 0, false",
        "reserve.time, 01, false",
        "reserve.size, 999999TiB, true",
        "reserve.size, 1000000KiB, false",
        "reserve.size, 1024, false",
        "message.type, UNSPECIFIED, true",
        "message.type, fifo, false",
        "message.type, LITE, false",
        "cleanup.policy, DELETE, true",
        "cleanup.policy, COMPACTION, false",
        "other, 1, false"
    })
    void a_topic_accepts_only_the_attributes_that_have_an_effect(String name, String value, boolean isAccepted) {
        assertThat(TopicSettings.ALL
                        .validateAttributes(with(TOPIC, name, value), Map.of())
                        .isEmpty())
                .isEqualTo(isAccepted);
    }

    @ParameterizedTest
    @CsvSource({"read-write, 7", "read, 5", "write, 3", "none, 1"})
    void a_permission_keeps_the_topics_other_bits(String word, int bits) {
        var topic = TopicSettings.PERMISSION.patch(ConfigPatch.NONE, word).applyTo(TopicConfig.of("T", 8, 7));

        assertThat(topic.permission()).isEqualTo(bits);
    }

    @Test
    void a_boolean_attribute_has_its_default_unless_it_is_exactly_true_or_false() {
        var setting = Setting.<TopicConfig, Boolean>attribute("flag", "flag", new BooleanType(), false)
                .describedAs("a flag");

        assertThat(setting.patch(ConfigPatch.NONE, "On").attributes().set()).containsEntry("flag", "true");
        assertThat(setting.valueIn(with(TOPIC, "flag", "true"))).isTrue();
        assertThat(setting.valueIn(with(TOPIC, "flag", "on"))).isFalse();
        assertThat(setting.valueIn(TOPIC)).isFalse();
    }

    private static <C extends NamedConfig<C>> C with(C config, String name, String value) {
        return config.withAttributes(new TreeMap<>(Map.of(name, value)));
    }
}
