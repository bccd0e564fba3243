// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.apply;

import io.trijet.protocol.Permission;
import io.trijet.protocol.body.GroupConfig;
import io.trijet.protocol.body.NamedConfig;
import io.trijet.protocol.body.TopicConfig;
import io.trijet.protocol.edit.BrokerSelection;
import io.trijet.protocol.edit.ConfigPatch;
import io.trijet.protocol.edit.Edit;
import io.trijet.protocol.name.Names;
import io.trijet.protocol.setting.GroupSettings;
import io.trijet.protocol.setting.Setting;
import io.trijet.protocol.setting.SettingType;
import io.trijet.protocol.setting.TopicSettings;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;

/// The keys that a file can have for each topic, or for each consumer group. Settings that a file omits stay unchanged.
///
/// `usual` supplies the default config, and `initial` the values that a new topic or group gets unless the file
/// overrides them. An existing topic that matches `hasFixedPlacement` is not created on the shards that lack it.
record Settings<C extends NamedConfig<C>>(
        String what,
        Function<String, C> usual,
        Function<String, Map<String, String>> initial,
        Predicate<C> hasFixedPlacement,
        EditFactory<C> edits,
        List<Setting<C, ?>> all) {
    /// The constructor of `Edit.PutTopic` or `Edit.PutGroup`.
    @FunctionalInterface
    interface EditFactory<C extends NamedConfig<C>> {
        Edit.Put<C> put(C initial, ConfigPatch patch, Edit.Mode mode, BrokerSelection brokers);
    }

    /// The settings that are included in a patch even if their value is unchanged, because setting one of them can
    /// alter the other.
    private static final Set<Setting<?, ?>> INTERDEPENDENT = Set.of(TopicSettings.QUEUES, TopicSettings.READ_QUEUES);

    static final Settings<TopicConfig> OF_TOPIC = new Settings<>(
            TopicSettings.ALL.noun(),
            name -> TopicConfig.of(name, 0, Permission.READ_WRITE),
            name -> Map.of(
                    TopicSettings.QUEUES.key(),
                    Names.isDeadLetterTopic(name) ? "1" : TopicSettings.QUEUES.defaultText()),
            topic -> topic.isFifo() || topic.hasPriorities(),
            Edit.PutTopic::new,
            TopicSettings.ALL.all());

    /// The keys for dead-letter topics, which the broker creates.
    static final Settings<TopicConfig> OF_DEAD_LETTERS = new Settings<>(
            "dead-letter topic",
            OF_TOPIC.usual,
            OF_TOPIC.initial,
            OF_TOPIC.hasFixedPlacement,
            OF_TOPIC.edits,
            OF_TOPIC.all.stream().filter(Setting::isForDeadLetters).toList());

    static final Settings<GroupConfig> OF_GROUP = new Settings<>(
            GroupSettings.ALL.noun(),
            GroupConfig::named,
            _ -> Map.of(),
            _ -> false,
            Edit.PutGroup::new,
            GroupSettings.ALL.all());

    List<String> keys() {
        return all.stream().map(Setting::key).toList();
    }

    /// Returns a copy of `config` with the given key-value pairs applied.
    C with(Map<String, String> values, C config) {
        return patch(values, List.of(config)).applyTo(config);
    }

    /// Returns the patch that sets the given key-value pairs. Omits values that all `configs` already have, so that
    /// an equivalent representation, such as an exponential retry policy, is not overwritten.
    ConfigPatch patch(Map<String, String> values, Collection<C> configs) {
        var patch = ConfigPatch.NONE;
        for (var setting : all) {
            var value = values.get(setting.key());
            if (value == null) continue;
            boolean isSet = configs.stream().map(setting::textIn).allMatch(value::equals);
            if (!isSet || INTERDEPENDENT.contains(setting))
                patch = setting.patch(patch, value.isEmpty() ? SettingType.DEFAULT : value);
        }
        return patch;
    }

    /// Returns the settings that differ between two configurations.
    List<Change.Detail> differences(C before, C after) {
        var details = new ArrayList<Change.Detail>();
        for (var setting : all) {
            var old = setting.textIn(before);
            var now = setting.textIn(after);
            if (!old.equals(now)) details.add(new Change.Detail(setting.key(), old, now));
        }
        return details;
    }

    /// Returns the settings of a configuration that differ from the defaults.
    List<Change.Detail> nonDefault(C config) {
        return differences(usual.apply(config.name()), config).stream()
                .map(detail -> new Change.Detail(detail.setting(), "", detail.after()))
                .toList();
    }
}
