// SPDX-License-Identifier: Apache-2.0
package io.trijet.controller.edit;

import io.trijet.cluster.config.Limit;
import io.trijet.cluster.config.LiveSettings;
import io.trijet.cluster.config.NodeConfig;
import io.trijet.cluster.retention.ClusterRetention;
import io.trijet.protocol.body.ScopedSettings;
import io.trijet.protocol.body.SettingsChange;
import io.trijet.protocol.edit.EditRejection;
import io.trijet.protocol.name.QuotaKind;
import io.trijet.protocol.name.SettingScope;
import io.trijet.protocol.name.SettingScope.Kind;
import io.trijet.replication.FeatureLevel;
import io.trijet.shard.state.SettingsTable;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// Validates changes of settings. Throws `IllegalArgumentException` with the reason for an invalid one.
///
/// The settings of the cluster and its nodes are those of the configuration file, and are validated the same way.
/// Users, clients, topics and consumer groups have quotas.
public final class SettingRules {
    private static final int MAX_KEY_CHARS = 128;
    private static final int MAX_VALUE_CHARS = 4096;

    private final NodeConfig config;
    private final FeatureLevel level;

    public SettingRules(NodeConfig config, FeatureLevel level) {
        this.level = level;
        this.config = config;
    }

    /// Validates a change, and returns it with keys and values in the normalized form that the log stores.
    SettingsChange checked(SettingsTable table, SettingScope scope, SettingsChange given) {
        var change = new SettingsChange(normalize(scope, given.set()), removed(table, scope, given));
        checkTogether(table, Map.of(scope, after(table, scope, change)));
        checkLevel(scope, change.set().keySet());
        return change;
    }

    /// Validates settings as if they were all applied together on top of the current ones, and returns them in
    /// normalized form.
    public ScopedSettings checked(SettingsTable table, ScopedSettings wanted) {
        var normalized = new TreeMap<String, SortedMap<String, String>>();
        var after = new LinkedHashMap<SettingScope, SortedMap<String, String>>();
        wanted.scopes().forEach((text, values) -> {
            var scope = SettingScope.parse(text)
                    .orElseThrow(() -> new IllegalArgumentException(
                            "'" + text + "' is not a valid scope: expected " + SettingScope.FORMS));
            var change = new SettingsChange(normalize(scope, values), List.of());
            checkLevel(scope, change.set().keySet());
            normalized.put(text, change.set());
            after.put(scope, after(table, scope, change));
        });
        checkTogether(table, after);
        return new ScopedSettings(table.version(), normalized);
    }

    /// Returns the scope's settings after the change.
    static SortedMap<String, String> after(SettingsTable table, SettingScope scope, SettingsChange change) {
        var after = new TreeMap<>(table.of(scope));
        change.removed().forEach(after::remove);
        after.putAll(change.set());
        return after;
    }

    private SortedMap<String, String> normalize(SettingScope scope, SortedMap<String, String> given) {
        given.forEach(SettingRules::checkForm);
        return switch (scope.kind()) {
            case CLUSTER, NODE -> config.live().reader().checked(given);
            case USER, CLIENT, TOPIC, GROUP -> quotas(scope, given);
        };
    }

    private static SortedMap<String, String> quotas(SettingScope scope, SortedMap<String, String> given) {
        var quotas = new TreeMap<String, String>();
        given.forEach((key, value) -> {
            var kind = QuotaKind.ofKey(key)
                    .orElseThrow(
                            () -> new IllegalArgumentException(scope + " has no setting '" + key + "'; valid settings: "
                                    + Arrays.stream(QuotaKind.values())
                                            .map(QuotaKind::key)
                                            .collect(Collectors.joining(", "))));
            kind.validateScope(scope).ifPresent(invalid -> {
                throw new IllegalArgumentException(invalid.message());
            });
            quotas.put(key, kind.text(kind.parse(value)));
        });
        return quotas;
    }

    /// Returns the normalized keys to remove. A key that is currently set is accepted even if unknown, because a
    /// later version may have set it.
    private List<String> removed(SettingsTable table, SettingScope scope, SettingsChange given) {
        return switch (scope.kind()) {
            case CLUSTER, NODE ->
                given.removed().stream()
                        .map(key -> table.get(scope, key) == null
                                ? config.live().reader().key(key)
                                : key)
                        .toList();
            case USER, CLIENT, TOPIC, GROUP -> given.removed();
        };
    }

    /// Validates the new settings of the given scopes in combination with all other scopes. Every node must end up
    /// with a valid configuration.
    private void checkTogether(SettingsTable table, Map<SettingScope, SortedMap<String, String>> after) {
        int added = 0;
        for (var each : after.entrySet())
            added += each.getValue().size() - table.of(each.getKey()).size();
        checkCount(table.size() - table.of(ClusterRetention.FILES_SCOPE).size(), added);
        var names =
                config.members().stream().map(member -> member.node().name()).toList();
        after.forEach((scope, settings) -> {
            // The settings of a node that has left the cluster may still be removed.
            var before = table.of(scope).entrySet();
            boolean isRemoval = !before.isEmpty() && before.containsAll(settings.entrySet());
            if (scope.kind() == Kind.NODE && !isRemoval && !names.contains(scope.name()))
                throw new IllegalArgumentException(
                        "node " + scope.name() + " does not exist; the nodes are " + String.join(", ", names));
        });
        var cluster = after.getOrDefault(SettingScope.CLUSTER, table.of(SettingScope.CLUSTER));
        for (var name : names) {
            var node = SettingScope.ofNode(name);
            if (after.containsKey(SettingScope.CLUSTER) || after.containsKey(node))
                config.live().check(new LiveSettings.Changes(cluster, after.getOrDefault(node, table.of(node))));
        }
    }

    /// Rejects every change while the feature level does not support dynamic settings.
    public static Optional<EditRejection> levelFault(FeatureLevel level) {
        return level.rejection(FeatureLevel.SETTINGS, "dynamic settings").map(Rejections::unsupported);
    }

    /// Checks that the feature level supports these keys. A node of an earlier version would ignore all settings if
    /// one had an unknown key, and would not enforce a group's quota.
    private void checkLevel(SettingScope scope, Set<String> keys) {
        for (var key : keys) {
            switch (scope.kind()) {
                case CLUSTER, NODE -> require(config.live().reader().level(key), "changes of " + key);
                case GROUP -> require(FeatureLevel.GROUP_QUOTAS, "consumer group quotas");
                case USER, CLIENT, TOPIC -> {}
            }
        }
    }

    private void require(int needed, String what) {
        level.rejection(needed, what).ifPresent(tooLow -> {
            throw new IllegalArgumentException(tooLow.message());
        });
    }

    private static void checkForm(String key, String value) {
        boolean isKey = !key.isEmpty()
                && key.length() <= MAX_KEY_CHARS
                && key.chars().allMatch(c -> c > ' ' && c < 127 && c != '=');
        if (!isKey)
            throw new IllegalArgumentException("a setting's key must have 1 to " + MAX_KEY_CHARS
                    + " printable ASCII characters other than space and =, was '" + key + "'");
        if (value.length() > MAX_VALUE_CHARS)
            throw new IllegalArgumentException("a setting's value can have at most " + MAX_VALUE_CHARS
                    + " characters; that of " + key + " has " + value.length());
    }

    private void checkCount(int count, int added) {
        int max = config.limits().count(Limit.MAX_SETTINGS);
        if (added > 0 && count + added > max)
            throw new IllegalArgumentException("there are already " + count + " settings, and the maximum is " + max
                    + ": max-settings; use a default such as user:* instead of individual settings");
    }
}
