// SPDX-License-Identifier: Apache-2.0
package io.trijet.controller.group;

import io.trijet.cluster.config.NodeConfig;
import io.trijet.controller.edit.EditPlanner;
import io.trijet.controller.edit.PendingDeletions;
import io.trijet.protocol.body.ConsumerRegistration;
import io.trijet.protocol.body.GroupConfig;
import io.trijet.protocol.name.Names;
import io.trijet.replication.FeatureLevel;
import io.trijet.shard.append.AppendListener;
import io.trijet.shard.state.BrokerScope;
import io.trijet.shard.state.Catalog;
import io.trijet.shard.state.StateChange;
import io.trijet.shard.state.StateMachine;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Subscription groups and their retry topics, created by a consumer's first heartbeat or by an operator.
///
/// Owned by the shard's lane. Only the leader creates them; `GroupCreator` asks it to.
public final class SubscriptionGroups {
    private static final Logger LOG = LoggerFactory.getLogger(SubscriptionGroups.class);

    private final NodeConfig config;
    private final Supplier<? extends Catalog> catalog;
    private final FeatureLevel level;
    private final StateMachine machine;
    private final PendingDeletions deletions;

    public SubscriptionGroups(
            NodeConfig config,
            Supplier<? extends Catalog> catalog,
            FeatureLevel level,
            StateMachine machine,
            PendingDeletions deletions) {
        this.config = config;
        this.catalog = catalog;
        this.level = level;
        this.machine = machine;
        this.deletions = deletions;
    }

    private boolean mayCreate() {
        return config.settings().creation().groups();
    }

    /// Returns whether the group exists on this shard.
    public boolean exists(String group) {
        return catalog.get().group(group) != null;
    }

    /// Returns whether the group exists on any shard.
    public boolean isKnown(String group) {
        return !onEach(group).isEmpty();
    }

    /// Returns the group's config on each shard that has it.
    SortedMap<String, GroupConfig> onEach(String group) {
        return catalog.get().groupOnEach(config.shards(), group);
    }

    /// Returns the group's config, or null if the group neither exists nor may be auto-created, in which case its
    /// consumers must be rejected.
    public @Nullable GroupConfig find(String group) {
        return find(group, catalog.get());
    }

    /// Returns the group's config on the shards in `scope`, or null if it neither exists there nor may be
    /// auto-created.
    @Nullable
    GroupConfig find(String group, BrokerScope scope) {
        return find(group, scope.view(machine.state().catalog()));
    }

    private @Nullable GroupConfig find(String group, Catalog where) {
        var known = where.group(group);
        if (known != null || !isImplied(group)) return known;
        // Until a heartbeat creates the group here, it has the settings that it will then get.
        var elsewhere = where.whole().group(group);
        return elsewhere == null ? GroupConfig.named(group) : elsewhere;
    }

    /// Returns whether a group may consume although it has not been created. Its name must be within the length
    /// limit, because it is stored with each offset. Groups that already have offsets from an earlier version are
    /// exempt from that limit.
    private boolean isImplied(String group) {
        if (!mayCreate()) return group.equals(Names.TOOLS_GROUP);
        return group.length() <= config.settings().protocol().groupChars()
                || !machine.state().offsetsOf(group).isEmpty();
    }

    /// Returns the group's config on this shard, or else on another, or RocketMQ's defaults if the group is
    /// unknown.
    public GroupConfig config(String group) {
        var known = catalog.get().group(group);
        if (known != null) return known;
        var elsewhere = onEach(group);
        return elsewhere.isEmpty()
                ? GroupConfig.named(group)
                : elsewhere.firstEntry().getValue();
    }

    public boolean wantsOrder(ConsumerRegistration consumer) {
        return NewGroupRule.wantsOrder(catalog.get(), consumer);
    }

    /// Creates the groups that are missing on any shard, with their retry topics, if the limits allow it. Only the
    /// name and `orderly` of each config are used. `whenDone` runs on success and on failure, since the next
    /// heartbeat retries.
    public void createMissing(List<GroupConfig> wanted, Runnable whenDone) {
        var missing = missing(wanted).stream()
                .filter(group -> !isBeingDeleted(group.name()))
                .toList();
        var records = missing.isEmpty()
                ? List.<StateChange>of()
                : EditPlanner.autoCreate(config, machine.state(), level, missing);
        if (records.isEmpty() || !admit(records)) {
            whenDone.run();
            return;
        }
        for (var record : records.subList(0, records.size() - 1)) machine.propose(record, AppendListener.NOBODY);
        boolean proposed = machine.propose(records.getLast(), _ -> whenDone.run());
        if (proposed)
            LOG.info(
                    "node={} consumer groups created: {}",
                    config.self(),
                    wanted.stream().map(GroupConfig::name).toList());
        else whenDone.run();
    }

    private boolean isBeingDeleted(String group) {
        return deletions.hasGroup(group) || deletions.hasTopic(Names.retryTopic(group));
    }

    /// Returns the groups that `createMissing` would create.
    public List<GroupConfig> missing(List<GroupConfig> wanted) {
        var missing = new ArrayList<GroupConfig>();
        for (var group : wanted) {
            var name = group.name();
            boolean isEverywhere = onEach(name).size() == config.shards().size() && hasRetryTopic(name);
            if (!isEverywhere) missing.add(NewGroupRule.settings(name, isOrdered(group)));
        }
        return missing.isEmpty() || NewGroupRule.mayCreate(config, catalog.get(), missing.size()) ? missing : List.of();
    }

    /// Returns whether to create a new group as ordered. A group with offsets but no config, as earlier versions
    /// allowed, stays unordered, because switching to ordered consumption would redeliver acknowledged messages.
    private boolean isOrdered(GroupConfig wanted) {
        return wanted.orderly() && machine.state().offsetsOf(wanted.name()).isEmpty();
    }

    /// Returns whether the replicas have the memory for these records, and counts a rejection if not.
    private boolean admit(List<StateChange> records) {
        var admission = machine.admission();
        if (admission.admits(records)) return true;
        var _ = admission.reject();
        return false;
    }

    private boolean hasRetryTopic(String group) {
        return catalog.get()
                        .topicOnEach(config.shards(), Names.retryTopic(group))
                        .size()
                == config.shards().size();
    }
}
