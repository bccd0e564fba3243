// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.apply;

import io.trijet.protocol.name.QuotaKind;
import io.trijet.protocol.name.SettingScope;
import io.trijet.tools.apply.YamlValue.Member;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// Reads the values that a file sets for one user, client, topic or node, or for the cluster, under the cluster's own
/// keys.
record ScopeReader(FileErrors faults) {
    static final List<String> QUOTAS =
            Arrays.stream(QuotaKind.values()).map(QuotaKind::option).toList();

    static boolean hasQuotas(SettingScope scope) {
        return scope.kind().hasQuotas();
    }

    SortedMap<String, String> quotas(Member scope) {
        if (SettingScope.parse(scope.key()).filter(ScopeReader::hasQuotas).isEmpty())
            faults.add(
                    scope.place(),
                    "'" + scope.key()
                            + "' is not a quota entity: use user:NAME, client:ID, topic:NAME or group:NAME, with * for any name");
        var quotas = new TreeMap<String, String>();
        for (var member : scope.value().members("quotas, such as 'in: 1000/s'", faults)) {
            var kind = Arrays.stream(QuotaKind.values())
                    .filter(each -> each.option().equals(member.key()))
                    .findFirst();
            if (kind.isEmpty()) faults.addUnknown(member, "a quota", QUOTAS);
            else
                quota(scope.key(), member, kind.get())
                        .ifPresent(value -> quotas.put(kind.get().key(), value));
        }
        return quotas;
    }

    private Optional<String> quota(String scope, Member member, QuotaKind kind) {
        var text = member.value().text().orElse("");
        var fault = SettingScope.parse(scope).flatMap(kind::validateScope).or(() -> kind.validate(text));
        fault.ifPresent(what -> faults.add(member.value().place(), what.message()));
        return fault.isEmpty() ? Optional.of(kind.text(kind.parse(text))) : Optional.empty();
    }

    /// Reads the settings of a node or the cluster. The cluster validates them later, before anything is changed.
    SortedMap<String, String> settings(Member scope) {
        if (SettingScope.parse(scope.key()).filter(known -> !hasQuotas(known)).isEmpty())
            faults.add(scope.place(), "'" + scope.key() + "' is not a settings scope: use cluster or node:NAME");
        var settings = new TreeMap<String, String>();
        for (var member : scope.value().members("settings, such as 'retention: 48h'", faults)) {
            var text = member.value().text();
            if (text.isEmpty()) faults.add(member.value().place(), member.key() + " is a text");
            else settings.put(member.key(), text.get());
        }
        return settings;
    }
}
