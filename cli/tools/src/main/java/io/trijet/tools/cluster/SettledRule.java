// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.cluster;

import io.trijet.api.answer.NodeAccount;
import io.trijet.api.answer.NodeAccount.GroupAccount;
import java.util.List;

/// Decides whether a cluster is at rest, from what all its nodes say of their broker names. Pure.
public final class SettledRule {
    private SettledRule() {}

    /// True if every group has one leader, known to all, everyone is in sync with it, and no node refuses clients,
    /// as one does for a moment after it has found a majority again.
    public static boolean isSettled(List<NodeAccount> accounts) {
        return !accounts.isEmpty()
                && !accounts.getFirst().groups().isEmpty()
                && accounts.stream().noneMatch(account -> account.doors().equals("shut"))
                && accounts.getFirst().groups().stream().allMatch(group -> isSettled(group.group(), accounts));
    }

    private static boolean isSettled(String group, List<NodeAccount> accounts) {
        var rows = accounts.stream()
                .flatMap(account -> account.group(group).stream())
                .toList();
        var leading = rows.stream().filter(GroupAccount::leads).toList();
        if (rows.size() != accounts.size() || leading.size() != 1) return false;
        var leader = leading.getFirst();
        return leader.leader().isPresent()
                && rows.stream().allMatch(row -> row.leader().equals(leader.leader()))
                && leader.replicas().stream()
                        .allMatch(replica -> replica.inSync().orElse(false));
    }
}
