// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.http;

import static io.trijet.entrance.http.HttpAnswers.send;

import io.helidon.webserver.http.HttpRouting;
import io.helidon.webserver.http.ServerRequest;
import io.helidon.webserver.http.ServerResponse;
import io.trijet.api.answer.NodeSettings;
import io.trijet.cluster.activity.NodeEvents;
import io.trijet.config.ServerConfig;
import io.trijet.environment.Address;
import io.trijet.protocol.CallOutcome;
import io.trijet.protocol.EditCall;
import io.trijet.protocol.OperatorCall;
import io.trijet.protocol.SettingsRequest;
import io.trijet.protocol.body.SettingsChange;
import io.trijet.protocol.edit.Edit;
import io.trijet.protocol.edit.ExpectedState;
import io.trijet.protocol.name.QuotaKind;
import io.trijet.protocol.name.SettingScope;
import io.trijet.shard.state.ChangeEvents;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.JsonNode;

/// The routes that show the node's current configuration and change it, for the cluster or for one node.
final class ConfigRoutes {
    private static final Logger LOG = LoggerFactory.getLogger(ConfigRoutes.class);

    private final NodeQueries node;
    private final ClusterQueries cluster;
    private final HttpAccess access;
    private final Supplier<ServerConfig> config;

    ConfigRoutes(NodeQueries node, HttpAccess access, Supplier<ServerConfig> config) {
        this.node = node;
        cluster = new ClusterQueries(node);
        this.access = access;
        this.config = config;
    }

    void routes(HttpRouting.Builder routing) {
        ControlApi.get(routing, "/v1/config", (_, response) -> send(response, page()));
        routing.post("/v1/config", this::change);
        routing.post("/v1/config/preview", this::preview);
        routing.post("/v1/console/quota", this::quota);
    }

    private void preview(ServerRequest request, ServerResponse response) {
        var body = ControlChanges.body(access, request);
        ControlChanges.requireKnown(body, "scope", "set", "remove");
        var scope = scope(body);
        send(response, SettingsPreview.of(cluster, scope, change(body)));
    }

    private NodeSettings page() {
        var known = config.get();
        var values = known.configuration().with(known.node().live().changes());
        return new NodeSettings(known.node().self().name(), values.settings());
    }

    private void change(ServerRequest request, ServerResponse response) {
        var body = ControlChanges.body(access, request);
        ControlChanges.requireKnown(body, "scope", "set", "remove", "expected");
        checkSuper(request);
        var scope = scope(body);
        var expected = Optional.of(JsonFields.text(body, "expected", "")).filter(_ -> body.hasNonNull("expected"));
        change(request, scope, change(body), expected);
        send(response, page());
    }

    /// Sets or removes quotas, with the keys of the command line:
    /// `{"who":"group:billing","limits":{"out":"50/s"}}`. An empty value removes one.
    private void quota(ServerRequest request, ServerResponse response) {
        var body = ControlChanges.body(access, request);
        ControlChanges.requireKnown(body, "who", "limits");
        checkSuper(request);
        var who = body.path("who").asString("");
        if (SettingScope.parse(who).filter(scope -> scope.kind().hasQuotas()).isEmpty())
            throw Problem.wrongParameter(
                    "'" + who + "' is not a quota entity",
                    "'who' must be user:NAME, client:ID, topic:NAME or group:NAME");
        change(request, who, quotaChange(JsonFields.table(body, "limits")), Optional.empty());
        send(response, Map.of("who", who));
    }

    private static SettingsChange quotaChange(Map<String, String> limits) {
        var known = Arrays.stream(QuotaKind.values()).map(QuotaKind::option).toList();
        var hint = "the limits are " + String.join(", ", known);
        if (limits.isEmpty()) throw Problem.wrongParameter("field 'limits' is missing or empty", hint);
        var set = new TreeMap<String, String>();
        var removed = new ArrayList<String>();
        limits.forEach((name, value) -> {
            if (!known.contains(name)) throw Problem.wrongParameter("unknown limit '" + name + "'", hint);
            if (value.isBlank()) removed.add("quota-" + name);
            else set.put("quota-" + name, value.strip());
        });
        return new SettingsChange(set, removed);
    }

    private void change(ServerRequest request, String scope, SettingsChange change, Optional<String> expected) {
        ChangeLog.describe(request, NodeEvents.Kind.SETTING, ChangeEvents.text(scope, change.set(), change.removed()));
        var remote =
                new Address(request.remotePeer().host(), request.remotePeer().port());
        LOG.info(
                "settings change requested scope={} set={} removed={} remote={}",
                scope,
                change.set(),
                change.removed(),
                remote);
        var parsed = SettingScope.parse(scope)
                .orElseThrow(
                        () -> notChanged(400, "'" + scope + "' is not a valid scope: expected " + SettingScope.FORMS));
        requireApplied(
                cluster.submitToController(call(parsed, change, expected)).awaitOutcome());
    }

    /// Returns the call that applies a settings change. `expected` is the digest of the settings as they were when
    /// the change was previewed.
    private OperatorCall<?> call(SettingScope scope, SettingsChange change, Optional<String> expected) {
        if (!cluster.supportsEdits()) {
            if (expected.isPresent())
                throw notChanged(409, "'expected' cannot be checked until the upgrade is finished");
            return new SettingsRequest.ChangeSettings(scope, change);
        }
        var edit = new Edit.AlterSettings(scope, change);
        var digests = new TreeMap<String, String>();
        expected.ifPresent(digest -> digests.put(edit.resource(), digest));
        return new EditCall(edit, new ExpectedState(digests));
    }

    private static void requireApplied(CallOutcome<?> outcome) {
        var hint = "check GET /v1/config, and try again if the settings have not changed";
        switch (outcome) {
            case CallOutcome.Done<?> _ -> {}
            case CallOutcome.Rejected<?>(var reason, var message) ->
                throw switch (reason) {
                    case INVALID -> notChanged(400, message);
                    case CONFLICT -> new Problem(409, "Conflict", message, "check the current settings, and try again");
                    case OTHER -> notChanged(409, message);
                };
            case CallOutcome.Unconfirmed<?>(var message) -> throw new Problem(504, "Not confirmed", message, hint);
            case CallOutcome.Unknown<?> _ ->
                throw new Problem(
                        504,
                        "No answer in time",
                        "the leader of the first broker name did not respond: the settings may or may not have changed",
                        hint);
        }
    }

    private static Problem notChanged(int status, String detail) {
        return new Problem(
                status,
                "Settings not changed",
                detail,
                "GET /v1/config lists the keys and shows which can be changed at runtime");
    }

    /// Throws a `Problem` unless the caller may change settings. Super users may, as may operators who use the
    /// node's token or call anonymously from the node's machine.
    private void checkSuper(ServerRequest request) {
        var users = node.requiredNode().catalog().access();
        access.checkSuper(request, name -> {
            var user = users.user(name);
            return user == null || user.isSuper();
        });
    }

    private static String scope(JsonNode body) {
        return JsonFields.text(body, "scope", SettingScope.CLUSTER.toString());
    }

    private static SettingsChange change(JsonNode body) {
        var set = JsonFields.table(body, "set");
        var removed = JsonFields.list(body, "remove");
        if (set.isEmpty() && removed.isEmpty())
            throw Problem.wrongParameter(
                    "there is nothing to change", "send for example {\"set\":{\"retention\":\"48h\"}}");
        return new SettingsChange(set, removed);
    }
}
