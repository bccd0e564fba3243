// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol;

import static io.trijet.protocol.Command.By.LEADER;
import static io.trijet.protocol.Command.Scope.MEMBERS;
import static io.trijet.protocol.Command.Scope.NODE;
import static io.trijet.protocol.Command.command;
import static io.trijet.protocol.Command.to;
import static io.trijet.protocol.RequestPermissions.toGroup;
import static io.trijet.protocol.RequestPermissions.toTopic;

import io.trijet.protocol.access.Action;
import io.trijet.protocol.access.RequiredAccess;
import io.trijet.protocol.access.Resource;
import io.trijet.protocol.body.JsonBody;
import io.trijet.protocol.edit.Edit;
import io.trijet.protocol.edit.EditJson;
import io.trijet.protocol.edit.ExpectedState;
import io.trijet.protocol.json.Json;
import io.trijet.protocol.json.JsonObject;
import io.trijet.protocol.json.MalformedJsonException;
import java.util.List;
import java.util.TreeMap;

/// Requests that preview or apply a list of edits. They are Trijet extensions without header fields, and the first
/// shard's leader answers them.
///
/// Edits of users, policies and settings are *guarded*: they are authorized in every access mode. A list that has one
/// uses its own request code, so that a node can authenticate the sender before it parses the body.
public sealed interface EditRequest extends Request.Encodable, JsonBody {
    int MAX_EDITS = 256;

    /// The maximum number of topics and groups that one request deletes. Each deletion is work for every shard.
    int MAX_DELETIONS = 16;

    List<Command> COMMANDS = List.of(
            command(
                    to("PREVIEW_EDITS", RequestCode.PREVIEW_EDITS, NODE, LEADER),
                    (_, body) -> new PreviewEdits(readEdits(Json.readObject(body))),
                    (preview, cluster) ->
                            isGuarded(preview.edits()) ? List.of(RequiredAccess.to(cluster, Action.GET)) : List.of()),
            apply(to("APPLY_EDITS", RequestCode.APPLY_EDITS, NODE, LEADER)),
            apply(to("APPLY_GUARDED_EDITS", RequestCode.APPLY_GUARDED_EDITS, NODE, LEADER)),
            apply(to("APPLY_EDITS_FOR_OPERATOR", RequestCode.APPLY_EDITS_FOR_OPERATOR, MEMBERS, LEADER)));

    List<Edit> edits();

    /// Returns the request code under which `encode()` is sent.
    int code();

    private static boolean isGuarded(List<Edit> edits) {
        return !edits.stream().allMatch(edit -> edit instanceof Edit.OfConfig<?>);
    }

    /// Validates the edits and returns a `Preview`. Edits of users, policies and settings need read permission on
    /// the cluster; others need no permission.
    record PreviewEdits(List<Edit> edits) implements EditRequest {
        public PreviewEdits {
            edits = List.copyOf(edits);
        }

        @Override
        public int code() {
            return RequestCode.PREVIEW_EDITS;
        }

        @Override
        public JsonObject toJson() {
            return JsonObject.builder().put("edits", edits, EditJson::write).build();
        }
    }

    /// Applies the edits. `isForOperator` is true if a cluster member sends the request on behalf of an HTTP API
    /// user whom it has already authorized.
    record ApplyEdits(List<Edit> edits, ExpectedState expected, boolean isForOperator) implements EditRequest {
        public ApplyEdits {
            edits = List.copyOf(edits);
        }

        public ApplyEdits(List<Edit> edits, ExpectedState expected) {
            this(edits, expected, false);
        }

        @Override
        public int code() {
            if (isForOperator) return RequestCode.APPLY_EDITS_FOR_OPERATOR;
            return isGuarded(edits) ? RequestCode.APPLY_GUARDED_EDITS : RequestCode.APPLY_EDITS;
        }

        /// Encodes the request, including the expected state of only those resources that it edits. Callers can
        /// therefore pass one large `ExpectedState` to several requests.
        @Override
        public JsonObject toJson() {
            var digests = new TreeMap<String, String>();
            for (var edit : edits)
                digests.computeIfAbsent(
                        edit.resource(), key -> expected.digests().get(key));
            return JsonObject.builder()
                    .put("edits", edits, EditJson::write)
                    .put("expected", digests)
                    .build();
        }
    }

    private static Command apply(Command.Routing routing) {
        return command(
                routing,
                (_, body) -> readApply(routing, Json.readObject(body)),
                (apply, cluster) -> apply.edits().stream()
                        .flatMap(edit -> needs(edit, cluster).stream())
                        .distinct()
                        .toList());
    }

    private static ApplyEdits readApply(Command.Routing routing, JsonObject body) {
        // A signature does not cover the request code, so the body of a preview must not be valid here.
        if (body.object("expected").isEmpty()) throw new MalformedJsonException("expected is missing");
        var request =
                new ApplyEdits(readEdits(body), new ExpectedState(body.table("expected")), routing.scope() == MEMBERS);
        if (routing.code() == RequestCode.APPLY_EDITS && isGuarded(request.edits()))
            throw new MalformedJsonException("these edits need request code " + request.code());
        return request;
    }

    private static List<Edit> readEdits(JsonObject body) {
        int count = body.array("edits").size();
        if (count > MAX_EDITS)
            throw new MalformedJsonException("it has " + count + " edits; the maximum is " + MAX_EDITS);
        var edits = body.list("edits", EditJson::read);
        if (edits.stream().filter(edit -> edit instanceof Edit.Delete<?>).count() > MAX_DELETIONS)
            throw new MalformedJsonException("it deletes more than " + MAX_DELETIONS + " topics and groups");
        return edits;
    }

    /// Returns the permissions that RocketMQ's request for the same change needs.
    static List<RequiredAccess> needs(Edit edit, Resource cluster) {
        return switch (edit) {
            case Edit.PutTopic put -> List.of(toTopic(put.name(), Action.CREATE));
            case Edit.DeleteTopic delete -> List.of(toTopic(delete.name(), Action.DELETE));
            case Edit.PutGroup put -> List.of(toGroup(put.name(), Action.CREATE, Action.UPDATE));
            case Edit.DeleteGroup delete -> List.of(toGroup(delete.name(), Action.DELETE));
            case Edit.CreateUser(var user) ->
                toUser(cluster, user.name(), user.isSuper().orElse(false));
            case Edit.AlterUser(var user) ->
                toUser(cluster, user.name(), user.isSuper().orElse(false));
            case Edit.OfAccess other -> toUser(cluster, other.name(), false);
            case Edit.AlterSettings alter ->
                List.of(new RequiredAccess.ToSettings(alter.scope().toString()));
        };
    }

    private static List<RequiredAccess> toUser(Resource cluster, String name, boolean isMadeSuper) {
        return List.of(RequiredAccess.to(cluster, Action.UPDATE), new RequiredAccess.ToUser(name, isMadeSuper));
    }
}
