// SPDX-License-Identifier: Apache-2.0
package io.trijet.controller.settings;

import io.trijet.cluster.config.Limit;
import io.trijet.cluster.config.NodeConfig;
import io.trijet.cluster.retention.ClusterRetention;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.SettingsRequest.ChangeSettings;
import io.trijet.protocol.SettingsRequest.CheckSettings;
import io.trijet.protocol.SettingsRequest.DescribeSettings;
import io.trijet.protocol.SettingsRequest.UpdateBrokerConfig;
import io.trijet.protocol.body.ScopedSettings;
import io.trijet.protocol.body.SettingsChange;
import io.trijet.protocol.config.ConfigText;
import io.trijet.protocol.name.SettingScope;
import io.trijet.replication.FeatureLevel;
import io.trijet.replication.site.SiteSettings;
import io.trijet.shard.feature.Feature;
import io.trijet.shard.request.Exchange;
import io.trijet.shard.request.RequestHandlers;
import io.trijet.shard.state.SettingsTable;
import io.trijet.shard.state.StateChange;
import io.trijet.shard.state.StateMachine;
import io.trijet.shard.state.StateProposals;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/// Changes and describes the replicated settings (25, 4005 to 4008).
///
/// Owned by the first shard's lane. Repeating a change that was already applied succeeds, because RocketMQ's tools send
/// it to each broker.
public final class SettingsAdministration implements Feature {
    private final SettingRules rules;
    private final StateMachine machine;
    private final StateProposals changes;
    private final FeatureLevel level;

    public SettingsAdministration(NodeConfig config, StateMachine machine, StateProposals changes, FeatureLevel level) {
        this.rules = new SettingRules(config);
        this.machine = machine;
        this.changes = changes;
        this.level = level;
    }

    @Override
    public void install(RequestHandlers handlers) {
        handlers.on(ChangeSettings.class, (request, exchange) -> change(request.scope(), request.change(), exchange));
        handlers.on(UpdateBrokerConfig.class, this::update);
        handlers.on(DescribeSettings.class, this::describe);
        handlers.on(CheckSettings.class, this::check);
    }

    private SettingsTable table() {
        return machine.state().catalog().settings();
    }

    /// For the whole cluster, whichever broker was asked: who leads a broker name changes.
    private void update(UpdateBrokerConfig request, Exchange exchange) {
        var problems = new ArrayList<String>();
        try {
            var values = ConfigText.of(request.properties().getBytes(StandardCharsets.UTF_8))
                    .values(problems);
            if (problems.isEmpty())
                change(SettingScope.CLUSTER, new SettingsChange(new TreeMap<>(values), List.of()), exchange);
            else exchange.reject(ResponseCode.INVALID_PARAMETER, String.join("; ", problems));
        } catch (IllegalArgumentException e) {
            exchange.reject(ResponseCode.INVALID_PARAMETER, String.valueOf(e.getMessage()));
        }
    }

    private void change(SettingScope scope, SettingsChange given, Exchange exchange) {
        if (isTooEarly(exchange)) return;
        var before = table();
        try {
            var change = rules.checked(before, scope, given);
            checkLevel(scope, change.set().keySet());
            boolean isNews = !SettingRules.after(before, scope, change).equals(before.of(scope));
            if (isNews) log(scope, change, exchange);
            else exchange.answer(Response.ok());
        } catch (IllegalArgumentException e) {
            exchange.reject(ResponseCode.INVALID_PARAMETER, String.valueOf(e.getMessage()));
        }
    }

    private void check(CheckSettings request, Exchange exchange) {
        if (isTooEarly(exchange)) return;
        try {
            var checked = rules.checked(table(), request.wanted());
            checked.scopes()
                    .forEach((scope, values) ->
                            checkLevel(SettingScope.parse(scope).orElseThrow(), values.keySet()));
            exchange.answer(Response.ok(checked.encode()));
        } catch (IllegalArgumentException e) {
            exchange.reject(ResponseCode.INVALID_PARAMETER, String.valueOf(e.getMessage()));
        }
    }

    /// A node of an earlier version would use none of the settings if one of them had a key that it does not know, and
    /// would not enforce the quota of a group.
    private void checkLevel(SettingScope scope, Set<String> keys) {
        if (!Collections.disjoint(keys, SiteSettings.LIVE_KEYS))
            require(FeatureLevel.SITES, "the settings " + SiteSettings.LIVE_KEYS);
        for (var limit : List.of(Limit.MAX_DELAYED_BYTES, Limit.VALIDATE_OFFSETS_FOR))
            if (keys.contains(limit.key())) require(FeatureLevel.ACCOUNTS, "changes of " + limit.key());
        if (scope.kind() == SettingScope.Kind.GROUP && !keys.isEmpty())
            require(FeatureLevel.GROUP_QUOTAS, "consumer group quotas");
    }

    private void require(int needed, String what) {
        level.rejection(needed, what).ifPresent(why -> {
            throw new IllegalArgumentException(why);
        });
    }

    private boolean isTooEarly(Exchange exchange) {
        var tooEarly = level.rejection(FeatureLevel.SETTINGS, "dynamic settings");
        return exchange.rejectIfPresent(ResponseCode.REQUEST_CODE_NOT_SUPPORTED, tooEarly);
    }

    private void log(SettingScope scope, SettingsChange change, Exchange exchange) {
        changes.make(
                new StateChange.SettingsChanged(
                        table().version() + 1, scope.toString(), change.set(), change.removed()),
                exchange,
                Response.ok());
    }

    private void describe(DescribeSettings request, Exchange exchange) {
        var table = table();
        var scopes = new TreeMap<String, SortedMap<String, String>>();
        for (var scope : table.scopes())
            if (request.scope().isEmpty() || request.scope().get().toString().equals(scope))
                scopes.put(scope, table.of(scope));
        // Nobody has set these, and nobody can.
        scopes.remove(ClusterRetention.FILES_SCOPE);
        exchange.answer(Response.ok(new ScopedSettings(table.version(), scopes).encode()));
    }
}
