// SPDX-License-Identifier: Apache-2.0
package io.trijet.dispatch.quota;

import io.trijet.protocol.name.QuotaKind;
import io.trijet.protocol.name.SettingScope;
import io.trijet.protocol.name.SettingScope.Kind;
import io.trijet.shard.state.SettingsTable;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// The quotas of all users, clients, topics and consumer groups. Thread-safe.
///
/// An entity without its own quota of a kind gets that of `*`, applied to each entity separately.
/// Quotas are parsed at their first use, so the cost of a change does not grow with their number.
final class QuotaTable {
    static final QuotaTable EMPTY = new QuotaTable(SettingsTable.EMPTY);

    private final SettingsTable settings;
    /// The default quotas (set for the name `*`) by entity kind, such as user or topic. A kind without any quotas
    /// has no entry.
    private final Map<Kind, Limits> defaults = new EnumMap<>(Kind.class);
    /// A cache of parsed quotas. It holds only scopes that appear in the settings.
    private final Map<SettingScope, Limits> parsed = new ConcurrentHashMap<>();

    /// The quotas of one user, client, topic or consumer group.
    record Limits(Map<QuotaKind, Long> values) {
        Limits {
            values = Map.copyOf(values);
        }

        /// Returns the limit of this kind, or `QuotaKind.UNLIMITED` if none is set.
        long of(QuotaKind kind) {
            return values.getOrDefault(kind, QuotaKind.UNLIMITED);
        }
    }

    QuotaTable(SettingsTable settings) {
        this.settings = settings;
        for (var kind : Kind.values())
            if (kind.hasQuotas() && settings.hasAny(kind))
                defaults.put(kind, read(settings.of(new SettingScope(kind, SettingScope.ALL)), Map.of()));
    }

    /// Parses quotas on top of the inherited ones. Ignores invalid values, which a later version may have written.
    private static Limits read(Map<String, String> texts, Map<QuotaKind, Long> inherited) {
        var found = new HashMap<>(inherited);
        for (var kind : QuotaKind.values()) {
            var text = texts.get(kind.key());
            if (text != null && kind.validate(text).isEmpty()) found.put(kind, kind.parse(text));
        }
        return new Limits(found);
    }

    boolean isEmpty() {
        return defaults.isEmpty();
    }

    /// Returns the entity's quotas, or null if it has none.
    @Nullable
    Limits of(SettingScope scope) {
        var general = defaults.get(scope.kind());
        if (general == null) return null;
        var limits = parsed.get(scope);
        if (limits == null) {
            var own = settings.of(scope);
            limits = own.isEmpty() ? general : parsed.computeIfAbsent(scope, _ -> read(own, general.values()));
        }
        return limits.values().isEmpty() ? null : limits;
    }
}
