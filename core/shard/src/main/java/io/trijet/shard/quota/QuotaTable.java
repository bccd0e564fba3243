// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.quota;

import io.trijet.protocol.name.QuotaKind;
import io.trijet.protocol.name.SettingScope;
import io.trijet.protocol.name.SettingScope.Kind;
import io.trijet.shard.state.SettingsTable;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The quotas of all users, clients, topics and consumer groups. Immutable.
///
/// An entity without its own quota of a kind gets that of `*`, applied to each entity separately.
record QuotaTable(Map<SettingScope, Limits> limits) {
    private static final Set<Kind> KINDS =
            Arrays.stream(Kind.values()).filter(Kind::hasQuotas).collect(Collectors.toUnmodifiableSet());
    static final QuotaTable EMPTY = new QuotaTable(Map.of());

    /// The quotas of one user, client or topic.
    record Limits(Map<QuotaKind, Long> values) {
        Limits {
            values = Map.copyOf(values);
        }

        /// `QuotaKind.UNLIMITED` if there is none.
        long of(QuotaKind kind) {
            return values.getOrDefault(kind, QuotaKind.UNLIMITED);
        }
    }

    QuotaTable {
        limits = Map.copyOf(limits);
    }

    /// As the replicated settings have them. A value that cannot be read was written by a later version, and does not
    /// count.
    static QuotaTable of(SettingsTable settings) {
        var general = new EnumMap<Kind, Map<QuotaKind, Long>>(Kind.class);
        for (var kind : KINDS) general.put(kind, read(settings.of(general(kind))));
        var limits = new HashMap<SettingScope, Limits>();
        for (var text : settings.scopes()) {
            var scope = SettingScope.parse(text);
            if (scope.isEmpty() || !KINDS.contains(scope.get().kind())) continue;
            var values = new EnumMap<QuotaKind, Long>(QuotaKind.class);
            values.putAll(general.getOrDefault(scope.get().kind(), Map.of()));
            values.putAll(read(settings.of(scope.get())));
            if (!values.isEmpty()) limits.put(scope.get(), new Limits(values));
        }
        return new QuotaTable(limits);
    }

    private static Map<QuotaKind, Long> read(Map<String, String> settings) {
        var found = new EnumMap<QuotaKind, Long>(QuotaKind.class);
        for (var kind : QuotaKind.values()) {
            var text = settings.get(kind.key());
            if (text != null && kind.fault(text).isEmpty()) found.put(kind, kind.parse(text));
        }
        return found;
    }

    private static SettingScope general(Kind kind) {
        return new SettingScope(kind, SettingScope.ALL);
    }

    boolean isEmpty() {
        return limits.isEmpty();
    }

    /// Null if nothing limits it.
    @Nullable
    Limits of(SettingScope scope) {
        var own = limits.get(scope);
        return own == null ? limits.get(general(scope.kind())) : own;
    }
}
