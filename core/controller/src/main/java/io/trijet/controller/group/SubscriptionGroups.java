// SPDX-License-Identifier: Apache-2.0
package io.trijet.controller.group;

import io.trijet.cluster.config.Limit;
import io.trijet.cluster.config.NodeConfig;
import io.trijet.protocol.Permission;
import io.trijet.protocol.body.ConsumerRegistration;
import io.trijet.protocol.body.GroupConfig;
import io.trijet.protocol.body.TopicConfig;
import io.trijet.protocol.name.Names;
import io.trijet.shard.append.AppendListener;
import io.trijet.shard.state.BrokerScope;
import io.trijet.shard.state.Catalog;
import io.trijet.shard.state.StateChange;
import io.trijet.shard.state.StateMachine;
import io.trijet.shard.topic.BrokerTopics;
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
    private final BrokerTopics topics;
    private final StateMachine machine;

    public SubscriptionGroups(
            NodeConfig config, Supplier<? extends Catalog> catalog, BrokerTopics topics, StateMachine machine) {
        this.config = config;
        this.catalog = catalog;
        this.topics = topics;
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
        if (missing.isEmpty() || memoryFault(missing).isPresent()) {
            whenDone.run();
            return;
        }
        putRetryTopics(missing);
        boolean proposed = machine.propose(new StateChange.GroupsPut(missing), _ -> whenDone.run());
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
            if (!isEverywhere)
                missing.add(catalog.get().everywhere(config.shards(), NewGroupRule.settings(name, isOrdered(group))));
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

    /// Gives each group its retry topic, if this node leads and the topic is not there. To be done before the
    /// group is put: a group that exists has its retry topic, also if the node dies between the two records.
    void putRetryTopics(List<GroupConfig> configs) {
        var missing = missingRetryTopics(configs);
        if (!missing.isEmpty()) machine.propose(new StateChange.TopicsPut(missing), AppendListener.NOBODY);
    }

    /// Why the replicas cannot hold these groups and their retry topics; empty if they can.
    Optional<String> memoryFault(List<GroupConfig> configs) {
        var admission = machine.admission();
        var changes = List.<StateChange>of(
                new StateChange.TopicsPut(missingRetryTopics(configs)), new StateChange.GroupsPut(configs));
        return admission.admits(changes) ? Optional.empty() : Optional.of(admission.reject());
    }

    private List<TopicConfig> missingRetryTopics(List<GroupConfig> configs) {
        var missing = new ArrayList<TopicConfig>();
        for (var group : configs) {
            if (!hasRetryTopic(group.name())) missing.add(catalog.get().everywhere(config.shards(), retryTopic(group)));
        }
        return missing;
    }

    /// Whether the groups' retry topics that are missing may be made.
    boolean hasRoomForRetryTopics(List<GroupConfig> configs) {
        long missing = configs.stream()
                .map(GroupConfig::name)
                .distinct()
                .filter(name -> !hasRetryTopic(name))
                .count();
        return missing == 0
                || topics.createdCount() + missing <= config.limits().count(Limit.MAX_TOPICS);
    }

    private boolean hasRetryTopic(String group) {
        return catalog.get()
                        .topicOnEach(config.shards(), Names.retryTopic(group))
                        .size()
                == config.shards().size();
    }

    private static TopicConfig retryTopic(GroupConfig group) {
        return TopicConfig.of(Names.retryTopic(group.name()), Math.max(1, group.retryQueues()), Permission.READ_WRITE);
    }
}
