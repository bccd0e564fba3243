// SPDX-License-Identifier: Apache-2.0
package io.trijet.lab.watch;

import io.trijet.api.answer.ReplicationReport;
import io.trijet.api.answer.ReplicationReport.ShardReport;
import io.trijet.harness.cluster.ClusterPlan;
import io.trijet.harness.cluster.NodePlan;
import io.trijet.lab.watch.ClusterView.NodeView;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// The cluster as of one poll, plus what is retained from earlier polls: the last reports of unresponsive nodes, the
/// highest term seen for each shard, and whether the first nodes have only just started. Pure, immutable.
///
/// `isStarting`: a node was started while none was running, and some shard has not had a leader since.
public record ClusterSnapshot(
        long atMillis, Optional<ClusterPlan> plan, List<Node> nodes, Map<String, Long> terms, boolean isStarting) {
    /// A node whose process runs and that did not answer for longer is silent.
    public static final long SILENT_AFTER_MILLIS = 1_000;

    public ClusterSnapshot {
        nodes = List.copyOf(nodes);
        terms = Map.copyOf(terms);
    }

    /// One node. `sinceMillis`: when its process came into this state. `account`: what it,
    /// or a former process of it, said last, at `answeredMillis`; before it said anything both are empty.
    public record Node(
            NodeView seen, long sinceMillis, Optional<Long> answeredMillis, Optional<ReplicationReport> account) {
        public String name() {
            return seen.plan().name();
        }

        public NodePlan plan() {
            return seen.plan();
        }

        /// How old what it said is.
        Optional<Long> ageMillis(long nowMillis) {
            return answeredMillis.map(at -> Math.max(0, nowMillis - at));
        }

        /// What it says counts: it is this process that said it, and not long ago.
        boolean answers(long nowMillis) {
            return seen.isRunning()
                    && answeredMillis
                            .filter(at -> at >= sinceMillis && nowMillis - at <= SILENT_AFTER_MILLIS)
                            .isPresent();
        }

        /// 0 while it answers; else since its last answer, or since it came into this state if it never did.
        public long silentMillis(long nowMillis) {
            return answers(nowMillis) ? 0 : Math.max(0, nowMillis - answeredMillis.orElse(sinceMillis));
        }

        /// As it said last: it leads nothing and counts for nothing until it is started again.
        boolean isDrained() {
            return account.filter(ReplicationReport::drained).isPresent();
        }

        /// Why it lets no clients in, as it said last; empty while it does.
        Optional<String> shutBecause() {
            return account.flatMap(ReplicationReport::shutBecause).filter(why -> !why.isEmpty());
        }

        /// What it said of the shard last.
        Optional<ShardReport> shard(String brokerName) {
            return account.flatMap(reported -> reported.shard(brokerName));
        }
    }

    /// Before the first look.
    public static ClusterSnapshot nothing(long atMillis) {
        return new ClusterSnapshot(atMillis, Optional.empty(), List.of(), Map.of(), false);
    }

    /// What is known after one more look.
    public ClusterSnapshot next(ClusterView view) {
        var now = view.nodes().stream().map(node -> next(view.atMillis(), node)).toList();
        var heard = new HashMap<>(terms);
        for (var node : now)
            for (var shard : node.account().map(ReplicationReport::shards).orElse(List.of()))
                heard.merge(shard.brokerName(), shard.term(), Math::max);
        boolean ran = nodes.stream().anyMatch(node -> node.seen().isRunning());
        var next = new ClusterSnapshot(view.atMillis(), Optional.of(view.plan()), now, heard, isStarting || !ran);
        return next.isLed() ? new ClusterSnapshot(next.atMillis, next.plan, now, heard, false) : next;
    }

    private boolean isLed() {
        return brokerNames().stream()
                .allMatch(brokerName -> ShardRule.leader(this, brokerName).isPresent());
    }

    private Node next(long atMillis, NodeView seen) {
        var before = node(seen.name());
        boolean isSameState = before.filter(known -> known.seen().process().equals(seen.process())
                        && known.seen().pid().equals(seen.pid()))
                .isPresent();
        long since = isSameState ? before.get().sinceMillis() : atMillis;
        if (seen.account().isPresent()) return new Node(seen, since, Optional.of(atMillis), seen.account());
        // What a former process said is as old as it is: it stays what is known of the node's log.
        return new Node(seen, since, before.flatMap(Node::answeredMillis), before.flatMap(Node::account));
    }

    public Optional<Node> node(String name) {
        return nodes.stream().filter(node -> node.name().equals(name)).findFirst();
    }

    public boolean answers(Node node) {
        return node.answers(atMillis);
    }

    public boolean isDrained(Node node) {
        return answers(node) && node.isDrained();
    }

    /// All shards, sorted; also while no node can be asked.
    public List<String> brokerNames() {
        var planned = plan.map(ClusterPlan::brokerNames).orElse(List.of()).stream();
        return Stream.concat(planned, terms.keySet().stream())
                .distinct()
                .sorted()
                .toList();
    }
}
