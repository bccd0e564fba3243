// SPDX-License-Identifier: Apache-2.0
package io.trijet.controller.settings;

import io.trijet.cluster.config.NodeConfig;
import io.trijet.cluster.retention.ClusterRetention;
import io.trijet.controller.edit.EditHandler;
import io.trijet.controller.edit.SettingRules;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.SettingsRequest.ChangeSettings;
import io.trijet.protocol.SettingsRequest.CheckSettings;
import io.trijet.protocol.SettingsRequest.DescribeSettings;
import io.trijet.protocol.SettingsRequest.UpdateBrokerConfig;
import io.trijet.protocol.body.ScopedSettings;
import io.trijet.protocol.body.SettingsChange;
import io.trijet.protocol.config.ConfigText;
import io.trijet.protocol.edit.Edit;
import io.trijet.protocol.name.SettingScope;
import io.trijet.replication.FeatureLevel;
import io.trijet.shard.feature.Feature;
import io.trijet.shard.request.Exchange;
import io.trijet.shard.request.RequestHandlers;
import io.trijet.shard.state.SettingsTable;
import io.trijet.shard.state.StateMachine;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// Changes and describes the replicated settings (25, 4005 to 4008).
///
/// Owned by the first shard's lane. Repeating a change that was already applied succeeds, because RocketMQ's tools send
/// it to each broker.
public final class SettingsAdministration implements Feature {
    private final SettingRules rules;
    private final StateMachine machine;
    private final EditHandler edits;
    private final FeatureLevel level;

    public SettingsAdministration(NodeConfig config, StateMachine machine, EditHandler edits, FeatureLevel level) {
        this.rules = new SettingRules(config, level);
        this.machine = machine;
        this.edits = edits;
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

    /// Applies RocketMQ's `updateBrokerConfig` to the whole cluster, whichever broker received it, because a
    /// shard's leader can change.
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

    private void change(SettingScope scope, SettingsChange change, Exchange exchange) {
        edits.applyTranslated(List.of(new Edit.AlterSettings(scope, change)), exchange);
    }

    private void check(CheckSettings request, Exchange exchange) {
        var tooEarly = SettingRules.levelFault(level).map(why -> Response.reject(why.code(), why.remark()));
        if (exchange.rejectIfPresent(tooEarly)) return;
        try {
            var checked = rules.checked(table(), request.wanted());
            exchange.answer(Response.ok(checked.encode()));
        } catch (IllegalArgumentException e) {
            exchange.reject(ResponseCode.INVALID_PARAMETER, String.valueOf(e.getMessage()));
        }
    }

    private void describe(DescribeSettings request, Exchange exchange) {
        var table = table();
        var scopes = new TreeMap<String, SortedMap<String, String>>();
        for (var scope : table.scopes())
            if (request.scope().isEmpty() || request.scope().get().toString().equals(scope))
                scopes.put(scope, table.of(scope));
        // This scope is internal: operators cannot set it.
        scopes.remove(ClusterRetention.FILES_SCOPE);
        exchange.answer(Response.ok(new ScopedSettings(table.version(), scopes).encode()));
    }
}
