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
import static io.trijet.protocol.access.Action.UPDATE;

import io.trijet.protocol.access.Acl;
import io.trijet.protocol.access.RequiredAccess;
import io.trijet.protocol.access.Resource;
import io.trijet.protocol.access.ResourcePattern;
import io.trijet.protocol.body.AclInfo;
import io.trijet.protocol.body.SecretUses;
import io.trijet.protocol.body.UserInfo;
import io.trijet.protocol.json.Json;
import io.trijet.protocol.json.MalformedJsonException;
import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Requests that manage users and their permissions.
public sealed interface UserRequest extends Request {
    List<Command> COMMANDS = List.of(
            command(
                    to("AUTH_CREATE_USER", 3001, NODE, LEADER),
                    (in, body) -> new CreateUser(UserInfo.fromJson(in.text("username"), Json.read(body))),
                    (create, cluster) ->
                            changes(cluster, create.user().name(), create.user().isSuper())),
            command(
                    to("AUTH_UPDATE_USER", 3002, NODE, LEADER),
                    (in, body) -> new UpdateUser(UserInfo.fromJson(in.text("username"), Json.read(body))),
                    (update, cluster) ->
                            changes(cluster, update.user().name(), update.user().isSuper())),
            command(
                    to("AUTH_DELETE_USER", 3003, NODE, LEADER),
                    (in, _) -> new DeleteUser(in.text("username")),
                    (delete, cluster) -> changes(cluster, delete.name(), Optional.empty())),
            command(
                    to("AUTH_GET_USER", 3004, NODE, ANY_REPLICA),
                    (in, _) -> new DescribeUser(in.text("username")),
                    cluster(GET)),
            command(
                    to("AUTH_LIST_USER", 3005, NODE, ANY_REPLICA),
                    (in, _) -> new ListUsers(in.text("filter", "").strip()),
                    cluster(GET)),
            command(
                    to("AUTH_CREATE_ACL", 3006, NODE, LEADER),
                    UserRequest::putAcl,
                    (put, cluster) -> changes(cluster, put.entries().user(), Optional.empty())),
            command(
                    to("AUTH_UPDATE_ACL", 3007, NODE, LEADER),
                    UserRequest::putAcl,
                    (put, cluster) -> changes(cluster, put.entries().user(), Optional.empty())),
            command(
                    to("AUTH_DELETE_ACL", 3008, NODE, LEADER),
                    (in, _) -> deleteAcl(in),
                    (delete, cluster) -> changes(cluster, delete.user(), Optional.empty())),
            command(to("AUTH_GET_ACL", 3009, NODE, ANY_REPLICA), (in, _) -> new DescribeAcl(subject(in)), cluster(GET)),
            command(
                    to("AUTH_LIST_ACL", 3010, NODE, ANY_REPLICA),
                    (in, _) -> new ListAcls(
                            in.text("subjectFilter", "").strip(),
                            in.text("resourceFilter", "").strip(),
                            in.flag(ListAcls.OWN_ONLY, false)),
                    cluster(GET)),
            command(
                    to("AUTH_ROTATE_SECRET", RequestCode.AUTH_ROTATE_SECRET, NODE, LEADER),
                    (in, body) -> new RotateSecret(
                            UserInfo.fromJson(in.text("username"), Json.read(body)), in.number("overlapMillis")),
                    (rotate, cluster) -> changes(cluster, rotate.user().name(), Optional.empty())),
            command(
                    to("AUTH_FINISH_ROTATION", RequestCode.AUTH_FINISH_ROTATION, NODE, LEADER),
                    (in, _) -> new FinishRotation(in.text("username")),
                    (finish, cluster) -> changes(cluster, finish.name(), Optional.empty())),
            command(
                    to("AUTH_GIVE_ROLES", RequestCode.AUTH_GIVE_ROLES, NODE, LEADER),
                    (in, _) -> new GiveRoles(in.text("username"), roles(in.text("roles", ""))),
                    (give, cluster) -> changes(cluster, give.user(), Optional.empty())),
            command(
                    to("REPORT_SECRET_USES", RequestCode.REPORT_SECRET_USES, MEMBERS, LEADER),
                    (_, body) -> new ReportSecretUses(SecretUses.fromJson(Json.read(body))),
                    cluster(UPDATE)));

    private static List<String> roles(String list) {
        return Stream.of(list.split(",", -1))
                .map(String::strip)
                .filter(role -> !role.isEmpty())
                .distinct()
                .toList();
    }

    private static List<RequiredAccess> changes(Resource cluster, String name, Optional<Boolean> isSuper) {
        return List.of(RequiredAccess.to(cluster, UPDATE), new RequiredAccess.ToUser(name, isSuper.orElse(false)));
    }

    private static PutAcl putAcl(Fields fields, MemorySegment body)
            throws InvalidRequestException, MalformedJsonException {
        return new PutAcl(AclInfo.fromJson(subject(fields), Json.read(body)).acl());
    }

    private static DeleteAcl deleteAcl(Fields fields) throws InvalidRequestException {
        var resource = fields.text("resource", "").strip();
        var pattern = ResourcePattern.of(resource);
        if (pattern.isEmpty() && !resource.isEmpty())
            throw new InvalidRequestException(ResponseCode.INVALID_PARAMETER, "invalid resource '" + resource + "'");
        return new DeleteAcl(subject(fields), pattern, AclInfo.isDefault(fields.text("policyType", "")));
    }

    /// Returns the user or role named in the `subject` field.
    private static String subject(Fields fields) throws InvalidRequestException {
        return AclInfo.userOf(fields.text("subject").strip());
    }

    record CreateUser(UserInfo user) implements UserRequest {}

    record UpdateUser(UserInfo user) implements UserRequest {}

    /// Sets a user's new password. The previous one stays valid for `overlapMillis`.
    record RotateSecret(UserInfo user, long overlapMillis) implements UserRequest {}

    /// Ends a secret rotation by invalidating the user's previous password.
    record FinishRotation(String name) implements UserRequest {}

    /// Replaces all roles of a user.
    record GiveRoles(String user, List<String> roles) implements UserRequest {
        public GiveRoles {
            roles = List.copyOf(roles);
        }
    }

    /// A member's report of when users last signed with secrets that are being rotated.
    record ReportSecretUses(SecretUses uses) implements UserRequest {}

    record DeleteUser(String name) implements UserRequest {}

    record DescribeUser(String name) implements UserRequest {}

    /// Lists the users whose names contain `filter`.
    record ListUsers(String filter) implements UserRequest {}

    /// Adds policy entries. Each replaces any existing entry for the same resource.
    record PutAcl(Acl entries) implements UserRequest {}

    /// Deletes a user's policy entry for `resource`, or all of the user's policies if it is empty.
    record DeleteAcl(String user, Optional<ResourcePattern> resource, boolean ofDefaults) implements UserRequest {}

    record DescribeAcl(String user) implements UserRequest {}

    /// Lists the policy entries whose subject and resource contain the filters. `isOwnOnly` omits entries inherited
    /// from roles.
    record ListAcls(String subjectFilter, String resourceFilter, boolean isOwnOnly) implements UserRequest {
        /// The Trijet-specific header field that excludes policies inherited from roles. RocketMQ and earlier
        /// Trijet versions ignore it.
        public static final String OWN_ONLY = "ownOnly";
    }
}
