// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.admin;

import io.trijet.cluster.config.AccessMode;
import io.trijet.cluster.config.Limit;
import io.trijet.dispatch.route.ClientAddresses;
import io.trijet.protocol.AdminRequest;
import io.trijet.protocol.Fields;
import io.trijet.protocol.HeapBytes;
import io.trijet.protocol.Response;
import io.trijet.protocol.body.CatalogLimits;
import io.trijet.protocol.name.Names;
import io.trijet.protocol.setting.GroupSettings;
import io.trijet.protocol.setting.Requirement;
import io.trijet.protocol.setting.TopicSettings;
import io.trijet.replication.FeatureLevel;
import io.trijet.replication.FlushMode;
import io.trijet.replication.ReplicationMode;
import io.trijet.shard.ShardContext;
import io.trijet.shard.feature.Feature;
import io.trijet.shard.leader.ShardLeadership;
import io.trijet.shard.request.Exchange;
import io.trijet.shard.request.RequestHandlers;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Handles queries for the broker's configuration, under RocketMQ's names (26: `getBrokerConfig`, `exportConfigs`).
/// Owned by the shard's lane.
public final class BrokerSettings implements Feature {
    private final ShardContext context;
    private final ClientAddresses addresses;
    private final ShardLeadership leadership;
    private final FeatureLevel level;

    public BrokerSettings(
            ShardContext context, ClientAddresses addresses, ShardLeadership leadership, FeatureLevel level) {
        this.level = level;
        this.context = context;
        this.addresses = addresses;
        this.leadership = leadership;
    }

    @Override
    public void install(RequestHandlers handlers) {
        handlers.on(AdminRequest.BrokerConfig.class, (_, exchange) -> answer(exchange));
    }

    private void answer(Exchange exchange) {
        var text = settings().entrySet().stream()
                .map(setting -> setting.getKey() + "=" + setting.getValue() + "\n")
                .collect(Collectors.joining());
        exchange.answer(Response.ok(Fields.of("version", "0"), HeapBytes.of(text)));
    }

    private Map<String, Object> settings() {
        var config = context.config();
        var settings = config.settings();
        var address = addresses.of(config.self(), context.number());
        boolean leads = leadership.isHere();
        var table = new TreeMap<String, Object>();
        table.put("autoCreateSubscriptionGroup", config.settings().creation().groups());
        table.put("autoCreateTopicEnable", config.settings().creation().topics());
        table.put("brokerClusterName", config.cluster());
        table.put("brokerIP1", address.host());
        table.put("brokerId", leads ? 0 : config.numberOf(config.self()) + 1);
        table.put("brokerName", context.name());
        table.put("brokerRole", leads ? masterRole(config.mode()) : "SLAVE");
        table.put("clusterId", config.clusterId());
        table.put("fileReservedTime", settings.retention().keep().toHours());
        table.put("flushDiskType", settings.replication().flush() == FlushMode.SYNC ? "SYNC_FLUSH" : "ASYNC_FLUSH");
        table.put("httpUrl", settings.nameServer().httpUrl());
        table.put("listenPort", address.port());
        table.put("maxMessageSize", settings.protocol().bodyBytes());
        table.put("maxTransferBytesOnMessageInMemory", settings.limits().get(Limit.MAX_PULL_BYTES));
        table.put("maxTransferCountOnMessageInMemory", settings.limits().get(Limit.MAX_PULL_MESSAGES));
        table.put(
                "messageDelayLevel",
                settings.delays().levels().delays().stream()
                        .map(delay -> delay.toSeconds() + "s")
                        .collect(Collectors.joining(" ")));
        table.put("mode", config.mode());
        table.put("msgTraceTopicName", Names.TRACE_TOPIC);
        table.put("slaveReadEnable", true);
        table.put("timerMaxDelaySec", settings.delays().maxDelay().toSeconds());
        table.put("traceTopicEnable", true);
        table.put(
                "transactionCheckInterval",
                settings.transactions().checkInterval().toMillis());
        table.put("transactionCheckMax", settings.transactions().maxChecks());
        table.put("transactionTimeOut", settings.transactions().timeout().toMillis());
        table.putAll(limits().toBrokerConfig());
        return table;
    }

    /// Returns the limits with which `trijet apply` validates a whole file before it changes anything.
    private CatalogLimits limits() {
        var settings = context.config().settings();
        var counts = Map.of(
                CatalogLimits.MAX_TOPICS, settings.limits().count(Limit.MAX_TOPICS),
                CatalogLimits.MAX_QUEUES, settings.limits().count(Limit.MAX_QUEUES_PER_TOPIC),
                CatalogLimits.MAX_GROUPS, settings.limits().count(Limit.MAX_SUBSCRIPTION_GROUPS),
                CatalogLimits.MAX_USERS, settings.access().maxUsers());
        return new CatalogLimits(
                context.config().self().name(), counts, settings.access().mode() != AccessMode.DISABLED, unavailable());
    }

    private List<String> unavailable() {
        var names = new ArrayList<String>();
        if (level.current() < FeatureLevel.TIMERS) names.add(CatalogLimits.USERS);
        if (level.current() < FeatureLevel.ROLES) names.add(CatalogLimits.ROLES);
        boolean isRaft = context.config().mode() == ReplicationMode.RAFT;
        Stream.concat(TopicSettings.ALL.all().stream(), GroupSettings.ALL.all().stream())
                .flatMap(setting -> setting.requirement().stream())
                .filter(requirement -> !requirement.isMet(level.current(), isRaft))
                .sorted(Comparator.comparingInt(Requirement::level))
                .map(Requirement::name)
                .distinct()
                .forEach(names::add);
        return names;
    }

    private static String masterRole(ReplicationMode mode) {
        return switch (mode) {
            case SINGLE, ASYNC -> "ASYNC_MASTER";
            case SYNC, RAFT -> "SYNC_MASTER";
        };
    }
}
