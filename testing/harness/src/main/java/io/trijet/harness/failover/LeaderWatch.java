// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.failover;

import io.trijet.api.answer.NodeAccount;
import io.trijet.api.answer.NodeAccount.Change;
import io.trijet.api.answer.NodeAccount.GroupAccount;
import io.trijet.harness.cluster.NodePlan;
import io.trijet.harness.cluster.SwitchTimes;
import io.trijet.harness.cluster.TemporaryCluster;
import io.trijet.harness.failover.LeaderFaultInjector.InjectedFault;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/// Observer of what the nodes say of themselves while a trial runs. For one thread.
public final class LeaderWatch {
    private final TemporaryCluster cluster;
    private final Map<String, Seen> times = new HashMap<>();
    private final TermLeaders leaders = new TermLeaders();

    /// Times of the switch to the leader of `term`.
    private record Seen(long term, SwitchTimes times) {}

    /// Leader of a broker name, and its term.
    public record Leader(NodePlan node, long term) {}

    public LeaderWatch(TemporaryCluster cluster) {
        this.cluster = cluster;
    }

    /// The leaders as of now, by group; of several that believe so the one with the highest term.
    public SortedMap<String, Leader> leaders() throws InterruptedException {
        var found = new TreeMap<String, Leader>();
        for (var node : cluster.plan().nodes()) {
            for (var group : groups(node)) {
                if (!group.leads()) continue;
                var leader = new Leader(node, group.term());
                found.merge(group.group(), leader, (one, two) -> one.term() > two.term() ? one : two);
            }
        }
        return found;
    }

    /// Who leads that group as of now.
    public Optional<NodePlan> leader(String group) throws InterruptedException {
        return Optional.ofNullable(leaders().get(group)).map(Leader::node);
    }

    /// The groups that the node leads as of now.
    public Set<String> ledBy(NodePlan node) throws InterruptedException {
        var led = leaders();
        led.values().removeIf(leader -> !leader.node().equals(node));
        return led.keySet();
    }

    private List<GroupAccount> groups(NodePlan node) throws InterruptedException {
        return cluster.replication(node).map(NodeAccount::groups).orElse(List.of());
    }

    /// Remembers what the nodes tell now of the switch away from the struck node.
    void look(InjectedFault strike) throws InterruptedException {
        var all = look();
        for (var group : cluster.plan().groups()) {
            var accounts = of(group, all);
            var before = Optional.ofNullable(strike.led().get(group));
            if (before.isEmpty()) continue;
            var term = newTerm(accounts, before.get());
            if (term.isEmpty()) continue;
            var wanted = new SwitchTimes.Switch(strike.node().name(), term.get(), strike.atMillis());
            times.put(group, new Seen(term.get(), known(group, term.get()).and(wanted, accounts)));
        }
    }

    /// What was seen of a leader that never came to acknowledge is not mixed with the next one's.
    private SwitchTimes known(String group, long term) {
        var seen = times.get(group);
        return seen == null || seen.term() != term ? SwitchTimes.NONE : seen.times();
    }

    /// What all nodes that answer say of all groups; remembers who led when.
    List<SwitchTimes.Account> look() throws InterruptedException {
        var accounts = new ArrayList<SwitchTimes.Account>();
        for (var node : cluster.plan().nodes()) {
            for (var group : groups(node)) {
                leaders.note(node.name(), group);
                accounts.add(new SwitchTimes.Account(node.name(), group));
            }
        }
        return accounts;
    }

    private static List<SwitchTimes.Account> of(String group, List<SwitchTimes.Account> all) {
        return all.stream()
                .filter(account -> account.group().group().equals(group))
                .toList();
    }

    /// The first term after `before` whose leader came to acknowledge, or, while there is none, in which
    /// somebody led at all: an election may have to be repeated, and a later term may be a hand-over back.
    private static Optional<Long> newTerm(List<SwitchTimes.Account> accounts, long before) {
        return firstTerm(accounts, before, "safe").or(() -> firstTerm(accounts, before, "leads"));
    }

    private static Optional<Long> firstTerm(List<SwitchTimes.Account> accounts, long before, String change) {
        return accounts.stream()
                .flatMap(account -> account.group().changes().stream())
                .filter(row -> row.change().equals(change))
                .map(Change::term)
                .filter(term -> term > before)
                .min(Long::compare);
    }

    SwitchTimes times(String group) {
        var seen = times.get(group);
        return seen == null ? SwitchTimes.NONE : seen.times();
    }

    /// False if two nodes said that they led a group in the same term.
    boolean isOneLeaderPerTerm() {
        return leaders.contested().isEmpty();
    }
}
