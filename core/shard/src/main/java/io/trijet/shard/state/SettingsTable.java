// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.state;

import io.trijet.cluster.config.LiveSettings;
import io.trijet.cluster.config.StoredSettings;
import io.trijet.environment.NodeId;
import io.trijet.protocol.name.SettingScope;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// The cluster-wide settings that are changed at runtime (Kafka: dynamic configuration): values by scope and key.
///
/// Immutable and thread-safe. The version increases with each change and is the same on all members. A node preserves
/// unknown keys, which a node of a later version has set.
public final class SettingsTable implements StoredSettings {
    public static final SettingsTable EMPTY = new SettingsTable(NestedMap.empty(StateSizes.TEXTS), 0);

    private final NestedMap<String, String> values;
    private final long version;

    private SettingsTable(NestedMap<String, String> values, long version) {
        this.values = values;
        this.version = version;
    }

    public long version() {
        return version;
    }

    long bytes() {
        return values.bytes();
    }

    /// Returns the number of values in all scopes.
    public int size() {
        return values.size();
    }

    /// Returns the scopes that have a value, sorted, in the text form of `SettingScope`.
    public Collection<String> scopes() {
        return values.names();
    }

    /// Returns whether any scope of this kind has a value.
    public boolean hasAny(SettingScope.Kind kind) {
        var prefix = new SettingScope(kind, "").toString();
        var following = values.byName().map().tailMap(prefix);
        return !following.isEmpty() && following.firstKey().startsWith(prefix);
    }

    @Override
    public SortedMap<String, String> of(String scope) {
        return values.of(scope);
    }

    public SortedMap<String, String> of(SettingScope scope) {
        return of(scope.toString());
    }

    public @Nullable String get(SettingScope scope, String key) {
        return values.get(scope.toString(), key);
    }

    @Override
    public LiveSettings.Changes changesOf(NodeId node) {
        return new LiveSettings.Changes(of(SettingScope.CLUSTER), of(SettingScope.ofNode(node.name())));
    }

    @Override
    public SettingsTable after(String scope, SortedMap<String, String> set, List<String> removed) {
        return after(new StateChange.SettingsChanged(version + 1, scope, set, removed));
    }

    public SettingsTable after(StateChange.SettingsChanged change) {
        var changed = values.sized(change.scope());
        for (var key : change.removed()) changed = changed.without(key);
        for (var each : change.set().entrySet()) changed = changed.with(each.getKey(), each.getValue());
        return new SettingsTable(values.with(change.scope(), changed), change.version());
    }
}
