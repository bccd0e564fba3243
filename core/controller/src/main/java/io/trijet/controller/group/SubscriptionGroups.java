// SPDX-License-Identifier: Apache-2.0
package io.trijet.controller.group;

import io.trijet.cluster.config.NodeConfig;
import io.trijet.controller.edit.EditPlanner;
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
import java.util.Optional;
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

    public SubscriptionGroups(
            NodeConfig config, Supplier<? extends Catalog> catalog, FeatureLevel level, StateMachine machine) {
        this.config = config;
        this.catalog = catalog;
        this.level = level;
        this.machine = machine;
    }

    private boolean mayCreate() {
        return config.settings().creation().groups();
    }

    /// On this broker name.
    public boolean exists(String group) {
        return catalog.get().group(group) != null;
    }

    /// On any broker name.
    public boolean isKnown(String group) {
        return !onEach(group).isEmpty();
    }

    /// What each broker name that has the group has.
    SortedMap<String, GroupConfig> onEach(String group) {
        return catalog.get().groupOnEach(config.shards(), group);
    }

    /// The group's configuration, or null where a consumer may not go on: it does not exist and is not made by
    /// consuming.
    public @Nullable GroupConfig find(String group) {
        return find(group, catalog.get());
    }

    /// The same on the broker names that were asked.
    @Nullable
    GroupConfig find(String group, BrokerScope scope) {
        return find(group, scope.view(machine.state().catalog()));
    }

    private @Nullable GroupConfig find(String group, Catalog where) {
        var known = where.group(group);
        return known == null && isImplied(group) ? GroupConfig.named(group) : known;
    }

    /// Consuming stores the name, so it must not be too long, unless an earlier version has stored it already.
    private boolean isImplied(String group) {
        if (!mayCreate()) return group.equals(Names.TOOLS_GROUP);
        return group.length() <= config.settings().protocol().groupChars()
                || !machine.state().offsetsOf(group).isEmpty();
    }

    /// The group's configuration on this broker name, or else on another; the official defaults for one that is
    /// not known (yet).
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

    /// Makes groups that a broker name does not have, up to the limit, with their retry topics. `whenDone` runs
    /// when all that could be done is, whatever the outcome: the next heartbeat tries again. Of the wanted settings
    /// only `orderly` counts.
    public void createMissing(List<GroupConfig> wanted, Runnable whenDone) {
        var missing = missing(wanted);
        var records = missing.isEmpty()
                ? List.<StateChange>of()
                : EditPlanner.autoCreate(config, machine.state(), level, missing);
        if (records.isEmpty() || memoryFault(records).isPresent()) {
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

    /// Those of these groups that `createMissing` would make.
    public List<GroupConfig> missing(List<GroupConfig> wanted) {
        var missing = new ArrayList<GroupConfig>();
        for (var group : wanted) {
            var name = group.name();
            boolean isEverywhere = onEach(name).size() == config.shards().size() && hasRetryTopic(name);
            if (!isEverywhere) missing.add(NewGroupRule.settings(name, isOrdered(group)));
        }
        return missing.isEmpty() || NewGroupRule.mayCreate(config, catalog.get(), missing.size()) ? missing : List.of();
    }

    /// A group that is in use keeps its order, because becoming ordered redelivers acknowledged messages. Earlier
    /// versions served groups without storing them, so offsets count as use.
    private boolean isOrdered(GroupConfig wanted) {
        var name = wanted.name();
        if (isKnown(name)) return config(name).orderly();
        return wanted.orderly() && machine.state().offsetsOf(name).isEmpty();
    }

    /// Returns why the replicas cannot hold these records, and counts the rejection; empty if they can.
    private Optional<String> memoryFault(List<StateChange> records) {
        var admission = machine.admission();
        return admission.admits(records) ? Optional.empty() : Optional.of(admission.reject());
    }

    private boolean hasRetryTopic(String group) {
        return catalog.get()
                        .topicOnEach(config.shards(), Names.retryTopic(group))
                        .size()
                == config.shards().size();
    }
}
