// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.http;

import io.trijet.api.answer.AccessPages.PolicyRow;
import io.trijet.api.answer.AccessPages.QuotaList;
import io.trijet.api.answer.AccessPages.QuotaRow;
import io.trijet.api.answer.AccessPages.ThrottledRow;
import io.trijet.api.answer.AccessPages.UserList;
import io.trijet.api.answer.AccessPages.UserRow;
import io.trijet.cluster.config.AccessMode;
import io.trijet.protocol.access.Acl;
import io.trijet.protocol.access.Action;
import io.trijet.protocol.access.PolicyEntry;
import io.trijet.protocol.access.RoleName;
import io.trijet.protocol.body.NodeActivity;
import io.trijet.protocol.name.QuotaKind;
import io.trijet.shard.state.AccessTable;
import io.trijet.shard.state.SettingsTable;
import java.util.AbstractList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Human-readable lists of users, policies and quotas. They contain no secrets. Pure.
final class AccessLists {
    private AccessLists() {}

    static UserList users(AccessTable table, AccessMode mode) {
        return new UserList(
                mode.name().toLowerCase(Locale.ROOT),
                table.users().stream()
                        .map(user ->
                                new UserRow(user.name(), user.isSuper(), user.isEnabled(), table.roles(user.name())))
                        .toList(),
                new PolicyRows(table.acls()));
    }

    /// Builds each row when it is read, because all rows together would be as large as the policies in the state.
    private static final class PolicyRows extends AbstractList<PolicyRow> {
        private final TreeMap<Integer, Acl> byFirstRow = new TreeMap<>();
        private int size;

        PolicyRows(Collection<Acl> acls) {
            for (var acl : acls) {
                byFirstRow.put(size, acl);
                size += acl.custom().size() + acl.defaults().size();
            }
        }

        @Override
        public int size() {
            return size;
        }

        @Override
        public PolicyRow get(int row) {
            var found = Objects.requireNonNull(byFirstRow.floorEntry(Objects.checkIndex(row, size)));
            var acl = found.getValue();
            int index = row - found.getKey();
            var subject = RoleName.isRole(acl.user()) ? "role " + RoleName.of(acl.user()) : acl.user();
            return index < acl.custom().size()
                    ? policy(subject, acl.custom().get(index), "")
                    : policy(subject, acl.defaults().get(index - acl.custom().size()), " by default");
        }
    }

    private static PolicyRow policy(String subject, PolicyEntry entry, String when) {
        return new PolicyRow(
                subject,
                entry.resource().toString(),
                entry.decision() + when,
                entry.actions().stream().map(Action::text).toList(),
                entry.sources().stream().map(String::valueOf).toList());
    }

    static QuotaList quotas(SettingsTable settings, List<MemberSurvey.Reply<NodeActivity>> nodes) {
        var quotas = settings.scopes().stream()
                .map(scope -> new QuotaRow(scope, limits(settings.of(scope))))
                .filter(row -> !row.limits().isEmpty())
                .toList();
        var throttled = new TreeMap<String, ThrottledRow>();
        for (var reply : nodes)
            for (var one : reply.answer().map(NodeActivity::throttled).orElse(List.of()))
                throttled.merge(
                        one.who() + " " + one.quota(),
                        new ThrottledRow(one.who(), one.quota(), one.limit(), one.groups()),
                        AccessLists::merge);
        return new QuotaList(quotas, List.copyOf(throttled.values()), MemberSurvey.missing(nodes));
    }

    private static ThrottledRow merge(ThrottledRow one, ThrottledRow other) {
        return new ThrottledRow(
                one.who(),
                one.quota(),
                one.limit(),
                Stream.concat(one.consumers().stream(), other.consumers().stream())
                        .distinct()
                        .sorted()
                        .toList());
    }

    /// Returns the quotas among the settings of one scope, keyed by their command-line names.
    static SortedMap<String, String> limits(Map<String, String> settings) {
        var limits = new TreeMap<String, String>();
        settings.forEach((key, value) -> QuotaKind.ofKey(key).ifPresent(kind -> limits.put(kind.option(), value)));
        return limits;
    }
}
