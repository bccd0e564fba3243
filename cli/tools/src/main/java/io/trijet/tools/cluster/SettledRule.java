// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.cluster;

import io.trijet.api.answer.NodeAccount;
import io.trijet.api.answer.NodeAccount.GroupAccount;
import java.util.List;

/// Decides from all nodes' reports on their shards whether a cluster is stable. Pure.
public final class SettledRule {
    private SettledRule() {}

    /// True if every shard has one leader that all nodes know, all replicas are in sync, and no node rejects
    /// clients, as one does briefly after it has regained a majority.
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
