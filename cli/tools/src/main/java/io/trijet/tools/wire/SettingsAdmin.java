// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.wire;

import io.trijet.environment.Address;
import io.trijet.protocol.Fields;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.CatalogLimits;
import io.trijet.protocol.body.ScopedSettings;
import io.trijet.protocol.body.SettingsChange;
import io.trijet.protocol.config.ConfigText;
import io.trijet.protocol.edit.Edit;
import io.trijet.protocol.json.Json;
import io.trijet.protocol.name.SettingScope;
import io.trijet.tools.exit.Failure;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;

/// The replicated settings of a cluster. Any node accepts the requests; changes go to the first shard's leader.
public record SettingsAdmin(List<Address> nodes) {
    public SettingsAdmin {
        nodes = List.copyOf(nodes);
    }

    /// Returns the settings of all scopes; empty for an earlier version that has no replicated settings.
    public ScopedSettings all() throws Failure {
        var answer = Requests.own().send(nodes, RequestCode.GET_SETTINGS, Fields.NONE, Response.NO_BODY);
        if (answer.code() == ResponseCode.REQUEST_CODE_NOT_SUPPORTED)
            return new ScopedSettings(0, Collections.emptySortedMap());
        return ScopedSettings.fromJson(Json.read(Requests.checked(nodes.getFirst(), RequestCode.GET_SETTINGS, answer)
                .body()));
    }

    /// Has the cluster validate the settings without applying them, and returns them in canonical form, by scope.
    /// Throws if any is invalid.
    public SortedMap<String, SortedMap<String, String>> checked(SortedMap<String, SortedMap<String, String>> wanted)
            throws Failure {
        var body = new ScopedSettings(0, wanted).encode();
        return ScopedSettings.fromJson(Json.read(send(RequestCode.CHECK_SETTINGS, Fields.NONE, body)))
                .scopes();
    }

    /// Returns the limits on creating topics, groups and users, as reported by the first node that responds.
    public CatalogLimits limits() throws Failure {
        var body = send(RequestCode.GET_BROKER_CONFIG, Fields.NONE, Response.NO_BODY);
        return CatalogLimits.of(
                ConfigText.of(body.toArray(ValueLayout.JAVA_BYTE)).values(new ArrayList<>()));
    }

    /// Sets and removes the settings of one scope atomically.
    public void change(SettingScope scope, SettingsChange change) throws Failure {
        new ClusterAdmin(nodes).editor().apply(new Edit.AlterSettings(scope, change));
    }

    private MemorySegment send(int code, Fields fields, MemorySegment body) throws Failure {
        return Requests.own().success(nodes, code, fields, body).body();
    }
}
