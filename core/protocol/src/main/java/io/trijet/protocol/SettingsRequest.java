// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol;

import static io.trijet.protocol.Command.By.ANY_REPLICA;
import static io.trijet.protocol.Command.By.LEADER;
import static io.trijet.protocol.Command.Scope.MEMBERS;
import static io.trijet.protocol.Command.Scope.NODE;
import static io.trijet.protocol.Command.command;
import static io.trijet.protocol.Command.to;
import static io.trijet.protocol.RequestPermissions.cluster;
import static io.trijet.protocol.access.Action.GET;

import io.trijet.protocol.access.RequiredAccess;
import io.trijet.protocol.body.ScopedSettings;
import io.trijet.protocol.body.SettingsChange;
import io.trijet.protocol.json.Json;
import io.trijet.protocol.json.MalformedJsonException;
import io.trijet.protocol.name.SettingScope;
import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.Optional;

/// Requests from admin tools for settings that can change while the cluster runs. All but one are Trijet extensions.
public sealed interface SettingsRequest extends Request {
    List<Command> COMMANDS = List.of(
            command(
                    to("CHANGE_SETTINGS", 4005, NODE, LEADER),
                    SettingsRequest::change,
                    (change, _) -> changes(change.scope())),
            // Sent on behalf of an HTTP API user whom the sending node has already authorized.
            command(
                    to("CHANGE_SETTINGS_FOR_OPERATOR", 4007, MEMBERS, LEADER),
                    SettingsRequest::change,
                    (change, _) -> changes(change.scope())),
            command(
                    to("UPDATE_BROKER_CONFIG", 25, NODE, LEADER),
                    (_, body) -> new UpdateBrokerConfig(PropertiesBody.read(body)),
                    (_, _) -> changes(SettingScope.CLUSTER)),
            command(
                    to("GET_SETTINGS", 4006, NODE, ANY_REPLICA),
                    (in, _) -> new DescribeSettings(
                            in.get("scope") == null ? Optional.empty() : Optional.of(scope(in.text("scope")))),
                    cluster(GET)),
            command(
                    to("CHECK_SETTINGS", 4008, NODE, LEADER),
                    (_, body) -> new CheckSettings(ScopedSettings.fromJson(Json.read(body))),
                    cluster(GET)));

    private static ChangeSettings change(Fields fields, MemorySegment body)
            throws InvalidRequestException, MalformedJsonException {
        return new ChangeSettings(scope(fields.text("scope")), SettingsChange.fromJson(Json.read(body)));
    }

    private static List<RequiredAccess> changes(SettingScope scope) {
        return List.of(new RequiredAccess.ToSettings(scope.toString()));
    }

    private static SettingScope scope(String text) throws InvalidRequestException {
        return SettingScope.parse(text)
                .orElseThrow(() -> new InvalidRequestException(
                        ResponseCode.INVALID_PARAMETER,
                        "'" + text + "' is not a valid scope: expected " + SettingScope.FORMS));
    }

    record ChangeSettings(SettingScope scope, SettingsChange change)
            implements SettingsRequest, OperatorRequest<CallOutcome.Applied> {
        @Override
        public WireForm<CallOutcome.Applied> wire() {
            return WireForm.change(
                    RequestCode.CHANGE_SETTINGS_FOR_OPERATOR, Fields.of("scope", scope.toString()), change.encode());
        }
    }

    /// Changes settings given as `key=value` lines (RocketMQ: `updateBrokerConfig`).
    record UpdateBrokerConfig(String properties) implements SettingsRequest {}

    /// Requests the `ScopedSettings` of one scope, or of all scopes if `scope` is empty.
    record DescribeSettings(Optional<SettingScope> scope) implements SettingsRequest {}

    /// Validates settings without applying them (Kafka: `validateOnly`). If the combination is valid, the response
    /// contains the settings as the cluster would store them; otherwise the request is rejected. The version in
    /// `wanted` is ignored.
    record CheckSettings(ScopedSettings wanted) implements SettingsRequest {}
}
