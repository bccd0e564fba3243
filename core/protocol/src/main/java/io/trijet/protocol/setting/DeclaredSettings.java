// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.setting;

import io.trijet.protocol.body.NamedConfig;
import io.trijet.protocol.text.InvalidValue;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// All settings of topics, or of consumer groups, in the order in which they are shown. `noun` is "topic" or "group".
///
/// `fixedAttributes` are RocketMQ's attributes of which Trijet supports only the given value. Any other attribute that
/// is no setting is rejected by name: a user who requests compaction must not find out three days later that the
/// topic's messages are deleted like any others (RocketMQ: `TopicAttributes`, `SubscriptionGroupAttributes`).
public record DeclaredSettings<C extends NamedConfig<C>>(
        String noun, List<Setting<C, ?>> all, Map<String, String> fixedAttributes) {
    /// Returns the settings that are stored in attributes, oldest and thus most widely supported first.
    public List<Setting<C, ?>> attributes() {
        return all.stream().filter(Setting::isAttribute).toList();
    }

    /// Returns what a cluster needs for the values in `config`.
    public List<Requirement> requirementsIn(C config) {
        return all.stream()
                .flatMap(setting -> setting.requirementIn(config).stream())
                .toList();
    }

    /// Validates the attributes that are new or differ from those `before`.
    public Optional<InvalidValue> validateAttributes(C config, Map<String, String> before) {
        for (var attribute : config.attributes().entrySet()) {
            var name = attribute.getKey();
            var value = attribute.getValue();
            if (value.equals(before.get(name))) continue;
            var known = attribute(name);
            if (known.isPresent() && known.get().accepts().test(value)) continue;
            return Optional.of(new InvalidValue(
                    "attribute " + name + "=" + value + " of " + noun + " " + config.name() + " has no effect here: "
                            + known.map(Setting.Attribute::advice).orElse("unknown attribute")));
        }
        return Optional.empty();
    }

    private Optional<Setting.Attribute> attribute(String name) {
        var only = fixedAttributes.get(name);
        if (only != null) return Optional.of(new Setting.Attribute(name, only::equals, "this value is not supported"));
        return all.stream()
                .flatMap(setting -> setting.attribute().stream())
                .filter(attribute -> attribute.name().equals(name))
                .findFirst();
    }

    /// Validates the ranges of the settings that are stored in fields.
    public Optional<InvalidValue> validateFields(C config) {
        return all.stream()
                .filter(setting -> !setting.isAttribute() && !setting.isInRange(config))
                .findFirst()
                .map(setting -> new InvalidValue(setting.storedName() + " must be "
                        + setting.type().range() + ", was " + setting.textIn(config)));
    }
}
