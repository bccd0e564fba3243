// SPDX-License-Identifier: Apache-2.0
package io.trijet.controller.member;

import io.trijet.cluster.config.AddedShard.Stage;
import io.trijet.cluster.config.Limit;
import io.trijet.cluster.config.NodeList;
import io.trijet.dispatch.route.KnownLeaders;
import io.trijet.protocol.body.NamedConfig;
import io.trijet.protocol.body.TopicConfig;
import io.trijet.replication.MemberHealth;
import io.trijet.replication.detector.FailureDetector;
import io.trijet.shard.ShardContext;
import io.trijet.shard.append.AppendListener;
import io.trijet.shard.feature.Feature;
import io.trijet.shard.state.PerBroker;
import io.trijet.shard.state.StateChange;
import io.trijet.shard.state.StateMachine;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Opens shards that were added to the cluster: to consumers once every node has them, and to producers once consumers
/// have had time to discover them. Owned by the first shard's lane; its leader decides.
///
/// A consumer must refresh its routes and then rebalance, and each takes up to `Limit.ROUTE_REFRESH`. Without the wait,
/// a new queue's first messages would be delayed by that long.
public final class NewShards implements Feature {
    private static final Logger LOG = LoggerFactory.getLogger(NewShards.class);

    private final ShardContext context;
    private final ClusterMembers members;
    private final FailureDetector detector;
    private final KnownLeaders leaders;
    private final StateMachine machine;
    private final BooleanSupplier leads;
    /// The shards that are open to consumers but not yet to producers.
    private List<String> waiting = List.of();

    private long waitingSinceNanos;
    private boolean isProposing;

    public NewShards(
            ShardContext context,
            ClusterMembers members,
            FailureDetector detector,
            KnownLeaders leaders,
            StateMachine machine,
            BooleanSupplier leads) {
        this.context = context;
        this.members = members;
        this.detector = detector;
        this.leaders = leaders;
        this.machine = machine;
        this.leads = leads;
    }

    @Override
    public void everySecond() {
        var list = context.config().nodes().list();
        if (list.added().isEmpty()) return;
        var readable = list.shards(Stage.READABLE);
        long now = context.clock().nanos();
        // Restart the wait whenever the set of readable shards changes.
        if (!readable.equals(waiting) || !leads.getAsBoolean()) waitingSinceNanos = now;
        waiting = readable;
        if (isProposing || !leads.getAsBoolean()) return;
        var coming = list.shards(Stage.COMING);
        long consumersFirstNanos = 2 * context.config().limits().get(Limit.ROUTE_REFRESH);
        if (!readable.isEmpty() && now - waitingSinceNanos >= consumersFirstNanos)
            change(list.with(Stage.READABLE, Stage.OPEN));
        else if (!coming.isEmpty() && coming.stream().allMatch(this::isEverywhere)) open(list, coming);
    }

    private void open(NodeList list, List<String> coming) {
        boolean areFounded =
                list.added().stream().noneMatch(shard -> shard.initialVoters().isEmpty());
        if (!areFounded) {
            change(list.withInitialVoters(members.founders()));
        } else if (coming.stream()
                .allMatch(
                        shard -> leaders.of(context.config().shardNumber(shard)).isPresent())) {
            copyMetadata(coming);
            change(list.with(Stage.COMING, Stage.READABLE));
        }
    }

    /// Returns whether every live node has opened the shard.
    private boolean isEverywhere(String shard) {
        int number = context.config().shardNumber(shard);
        if (number < 0) return false;
        for (var member : context.config().members()) {
            boolean isThere = !member.node().equals(context.config().self())
                    && detector.health(member.node()).state() == MemberHealth.State.ALIVE;
            if (isThere && detector.claims(member.node()).size() <= number) return false;
        }
        return true;
    }

    /// Gives the new shards the topics and groups that all existing shards have. FIFO topics are skipped, so that
    /// their keys stay in their current queues.
    private void copyMetadata(List<String> coming) {
        var shards = context.config().shards();
        var catalog = machine.state().catalog();
        for (var topic : List.copyOf(catalog.topics())) {
            var onEach = catalog.topicOnEach(shards, topic.name());
            with(coming, onEach, !TopicConfig.isAnyFifo(onEach.values()))
                    .ifPresent(changed -> propose(new StateChange.TopicsPut(List.of(changed))));
        }
        for (var group : List.copyOf(catalog.groups()))
            with(coming, catalog.groupOnEach(shards, group.name()), true)
                    .ifPresent(changed -> propose(new StateChange.GroupsPut(List.of(changed))));
    }

    private void propose(StateChange change) {
        machine.propose(change, AppendListener.NOBODY);
    }

    /// Extends a topic's or group's config to the new shards if `mayExtend` is set and all existing shards have it.
    /// Otherwise excludes the new shards from it. Returns the new config, or empty if nothing changes.
    private <C extends NamedConfig<C>> Optional<C> with(
            List<String> coming, SortedMap<String, C> each, boolean mayExtend) {
        var shards = context.config().shards();
        var next = new TreeMap<>(each);
        next.keySet().removeAll(coming);
        boolean isEverywhere = next.size() == shards.size() - coming.size();
        if (mayExtend && isEverywhere)
            for (var shard : coming) next.put(shard, next.firstEntry().getValue());
        return next.equals(each) ? Optional.empty() : PerBroker.join(shards, next);
    }

    private void change(NodeList next) {
        isProposing = true;
        LOG.info("nodes=\"{}\" because every node has the new broker names", next);
        members.propose(next, outcome -> {
            isProposing = false;
            outcome.failureMessage().ifPresent(why -> LOG.warn("broker names not changed why=\"{}\"", why));
        });
    }
}
