// SPDX-License-Identifier: Apache-2.0
package io.trijet.controller.group;

import io.trijet.cluster.config.Limit;
import io.trijet.cluster.config.NodeConfig;
import io.trijet.controller.catalog.CatalogDeletions;
import io.trijet.controller.catalog.ListResponses;
import io.trijet.controller.catalog.PagedList;
import io.trijet.protocol.Attributes;
import io.trijet.protocol.CatalogRequest;
import io.trijet.protocol.Fields;
import io.trijet.protocol.NameRules;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.DataVersion;
import io.trijet.protocol.body.GroupConfig;
import io.trijet.protocol.body.GroupConfigs;
import io.trijet.protocol.json.JsonObject;
import io.trijet.protocol.json.StepwiseEncoder;
import io.trijet.replication.FeatureLevel;
import io.trijet.shard.ShardContext;
import io.trijet.shard.feature.Feature;
import io.trijet.shard.request.Exchange;
import io.trijet.shard.request.RequestHandlers;
import io.trijet.shard.state.BrokerScope;
import io.trijet.shard.state.Catalog;
import io.trijet.shard.state.PerBroker;
import io.trijet.shard.state.StateChange;
import io.trijet.shard.state.StateMachine;
import io.trijet.shard.state.StateProposals;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Handles requests to create, update, list and delete subscription groups, each on the requested shard.
///
/// Owned by the first shard's lane.
public final class GroupAdministration implements Feature {
    private static final int MAX_RETRY_QUEUES = 64;

    private final SubscriptionGroups groups;
    private final NodeConfig config;
    private final StateMachine machine;
    private final StateProposals changes;
    private final CatalogDeletions deletions;
    private final FeatureLevel level;
    private final PagedList<GroupConfig> pages = new PagedList<>();
    private final ListResponses lists;
    private final Supplier<List<String>> brokers;

    public GroupAdministration(
            ShardContext context,
            StateMachine machine,
            StateProposals changes,
            SubscriptionGroups groups,
            CatalogDeletions deletions,
            FeatureLevel level) {
        this.level = level;
        config = context.config();
        lists = new ListResponses(context);
        this.machine = machine;
        this.changes = changes;
        this.groups = groups;
        this.deletions = deletions;
        brokers = () -> config.added().openAfter(machine.state().nodes(config.clusterId()));
    }

    @Override
    public void install(RequestHandlers handlers) {
        handlers.on(CatalogRequest.CreateGroup.class, (request, exchange) -> {
            if (request.onlyConsumeEnable()) setConsumeEnable(request.group(), exchange);
            else create(List.of(request.group()), exchange);
        });
        handlers.on(CatalogRequest.CreateGroups.class, (request, exchange) -> {
            if (request.ifMissing()) createMissing(request.groups(), exchange);
            else create(request.groups(), exchange);
        });
        handlers.on(CatalogRequest.DescribeGroup.class, this::describe);
        handlers.on(CatalogRequest.AllGroupConfigs.class, this::list);
        handlers.on(CatalogRequest.DeleteGroup.class, this::delete);
    }

    private void createMissing(List<GroupConfig> wanted, Exchange exchange) {
        var byName = new LinkedHashMap<String, GroupConfig>();
        for (var group : wanted) byName.put(group.name(), group);
        var fault = byName.keySet().stream()
                .flatMap(name -> NameRules.groupFault(name, config.settings().protocol()).stream())
                .findFirst();
        if (fault.isPresent()) exchange.reject(ResponseCode.INVALID_PARAMETER, fault.get());
        else groups.createMissing(List.copyOf(byName.values()), () -> exchange.answer(Response.ok()));
    }

    private Catalog catalog() {
        return machine.state().catalog();
    }

    /// What the request says of attributes is a change of those that the group has.
    private void create(List<GroupConfig> wanted, Exchange exchange) {
        var scope = BrokerScope.of(exchange, brokers.get());
        var changed = new ArrayList<GroupConfig>();
        long added = 0;
        for (var group : wanted) {
            var each = catalog().groupOnEach(brokers.get(), group.name());
            if (each.isEmpty()) added++;
            for (var broker : scope.names()) {
                var before = attributes(each.get(broker));
                var after = group.withAttributes(Attributes.changed(before, group.attributes()));
                if (exchange.rejectIfPresent(ResponseCode.INVALID_PARAMETER, fault(after, before))) return;
                each.put(broker, after);
            }
            changed.add(PerBroker.join(brokers.get(), each).orElseThrow());
        }
        put(changed, added, exchange);
    }

    /// The sender's view of the other settings may be out of date.
    private void setConsumeEnable(GroupConfig wanted, Exchange exchange) {
        var each = catalog().groupOnEach(brokers.get(), wanted.name());
        if (each.isEmpty()) {
            exchange.reject(ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST, "group " + wanted.name() + " does not exist");
            return;
        }
        var change = JsonObject.builder()
                .put("consumeEnable", wanted.consumeEnabled())
                .build();
        for (var broker : BrokerScope.of(exchange, brokers.get()).names())
            each.computeIfPresent(broker, (_, group) -> group.with(change));
        put(List.of(PerBroker.join(brokers.get(), each).orElseThrow()), 0, exchange);
    }

    private static SortedMap<String, String> attributes(@Nullable GroupConfig group) {
        return group == null ? Collections.emptySortedMap() : group.attributes();
    }

    private void put(List<GroupConfig> configs, long added, Exchange exchange) {
        if (added > 0 && catalog().groupCount() + added > config.limits().count(Limit.MAX_SUBSCRIPTION_GROUPS)) {
            exchange.reject(
                    ResponseCode.SYSTEM_ERROR,
                    "max-subscription-groups = " + config.limits().count(Limit.MAX_SUBSCRIPTION_GROUPS)
                            + " is reached; raise it, or delete unused groups");
        } else if (!groups.hasRoomForRetryTopics(configs)) {
            exchange.reject(
                    ResponseCode.SYSTEM_ERROR,
                    "max-topics = " + config.limits().count(Limit.MAX_TOPICS)
                            + " leaves no room for the retry topics; raise it, or delete unused topics");
        } else if (configs.isEmpty()) {
            exchange.answer(Response.ok());
        } else {
            put(new StateChange.GroupsPut(configs), exchange);
        }
    }

    /// The retry topics come first, and take less than the groups.
    private void put(StateChange.GroupsPut change, Exchange exchange) {
        if (machine.fault(change).isEmpty()) {
            if (exchange.rejectIfPresent(ResponseCode.SYSTEM_BUSY, groups.memoryFault(change.groups()))) return;
            groups.putRetryTopics(change.groups());
        }
        changes.make(change, exchange, Response.ok());
    }

    private Optional<String> fault(GroupConfig group, SortedMap<String, String> attributesBefore) {
        var name = NameRules.groupFault(group.name(), config.settings().protocol());
        if (name.isPresent()) return name;
        var attributes = Attributes.OF_GROUP.fault("group " + group.name(), attributesBefore, group.attributes());
        if (attributes.isPresent()) return attributes;
        if (group.retryQueues() < 0 || group.retryQueues() > MAX_RETRY_QUEUES) {
            return Optional.of("retryQueueNums must be 0 to " + MAX_RETRY_QUEUES + ", was " + group.retryQueues());
        }
        if (group.maxRetries() < -1) {
            return Optional.of("retryMaxTimes must be -1 or more, was " + group.maxRetries());
        }
        return group.retryPolicy()
                .flatMap(_ -> level.rejection(FeatureLevel.SESSIONS, "groups with their own retry policy"));
    }

    private void describe(CatalogRequest.DescribeGroup request, Exchange exchange) {
        var scope = BrokerScope.of(exchange, brokers.get());
        var config = groups.find(request.group(), scope);
        if (config == null) {
            exchange.reject(
                    ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST, "subscription group does not exist: " + request.group());
        } else {
            exchange.answer(Response.ok(config.encode()));
        }
    }

    /// The groups from `firstIndex` on, at most a page. `totalGroupNum` says how many there are.
    private void list(CatalogRequest.AllGroupConfigs request, Exchange exchange) {
        var scope = BrokerScope.of(exchange, brokers.get());
        lists.respond(exchange, () -> {
            var now = catalog();
            var page = pages.page(scope, now, () -> scope.view(now).groups(), request.firstIndex(), request.pageSize());
            var body = new GroupConfigs(page.entries(), new DataVersion(0, 0, now.groupsVersion()));
            var fields = Fields.builder().add("totalGroupNum", page.total()).build();
            return new ListResponses.Draft(fields, new StepwiseEncoder(body.toJson()));
        });
    }

    private void delete(CatalogRequest.DeleteGroup request, Exchange exchange) {
        var scope = BrokerScope.of(exchange, brokers.get());
        changes.free(deletions.ofGroup(request.group(), request.cleanOffsets(), scope), exchange, Response.ok());
    }
}
