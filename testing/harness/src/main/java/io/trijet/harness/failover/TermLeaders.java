// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.failover;

import io.trijet.api.answer.NodeAccount.GroupAccount;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/// Nodes that said of themselves that they led, by group and term. Only grows; for one thread.
public final class TermLeaders {
    private final Map<Term, Set<String>> leaders = new HashMap<>();

    private record Term(String group, long term) {}

    /// Remembers one row of `groups` in a node's `/v1/replication`: what it is now, and what it tells of before.
    public void note(String node, GroupAccount group) {
        if (group.leads()) note(node, group.group(), group.term());
        for (var change : group.changes())
            if (change.change().equals("leads")) note(node, group.group(), change.term());
    }

    private void note(String node, String group, long term) {
        leaders.computeIfAbsent(new Term(group, term), _ -> new TreeSet<>()).add(node);
    }

    /// The terms in which more than one node led, with their leaders: none, if all is well.
    public List<String> contested() {
        return leaders.entrySet().stream()
                .filter(entry -> entry.getValue().size() > 1)
                .map(entry -> entry.getKey().group() + " in term "
                        + entry.getKey().term() + ": " + String.join(", ", entry.getValue()))
                .sorted()
                .toList();
    }
}
