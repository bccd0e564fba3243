// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.wire;

import io.trijet.environment.Address;
import io.trijet.protocol.Fields;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.Response;
import io.trijet.protocol.UserRequest;
import io.trijet.protocol.access.Acl;
import io.trijet.protocol.body.AclInfo;
import io.trijet.protocol.body.JsonBody;
import io.trijet.protocol.body.UserAccount;
import io.trijet.protocol.body.UserInfo;
import io.trijet.protocol.json.Json;
import io.trijet.protocol.json.JsonObject;
import io.trijet.protocol.json.JsonValue;
import io.trijet.tools.exit.Failure;
import java.lang.foreign.MemorySegment;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// The users of a cluster and their permissions. Any node accepts the requests; they go to the first shard's leader.
public record UserAdmin(List<Address> nodes) {
    private static final String USER = "username";
    private static final String SUBJECT = "subject";

    public UserAdmin {
        nodes = List.copyOf(nodes);
    }

    public List<UserInfo> users() throws Failure {
        return accounts().stream().map(UserAccount::info).toList();
    }

    /// The same, with their secrets' rotations.
    public List<UserAccount> accounts() throws Failure {
        return list(RequestCode.AUTH_LIST_USER, Fields.NONE).stream()
                .map(UserAccount::fromJson)
                .toList();
    }

    public void create(UserInfo user) throws Failure {
        report(RequestCode.AUTH_CREATE_USER, Fields.of(USER, user.name()), user);
    }

    public void update(UserInfo user) throws Failure {
        report(RequestCode.AUTH_UPDATE_USER, Fields.of(USER, user.name()), user);
    }

    /// Another secret; the one before stays valid for `overlap`.
    public void rotate(String user, String secret, Duration overlap) throws Failure {
        report(
                RequestCode.AUTH_ROTATE_SECRET,
                Fields.builder()
                        .add(USER, user)
                        .add("overlapMillis", overlap.toMillis())
                        .build(),
                new UserInfo(user, Optional.of(secret), Optional.empty(), Optional.empty()));
    }

    public void finishRotation(String user) throws Failure {
        report(RequestCode.AUTH_FINISH_ROTATION, Fields.of(USER, user), Response.NO_BODY);
    }

    public void delete(String user) throws Failure {
        report(RequestCode.AUTH_DELETE_USER, Fields.of(USER, user), Response.NO_BODY);
    }

    /// These are all roles of the user from now on.
    public void giveRoles(String user, List<String> roles) throws Failure {
        report(RequestCode.AUTH_GIVE_ROLES, Fields.of(USER, user, "roles", String.join(",", roles)), Response.NO_BODY);
    }

    /// Of users and of roles, without what a user may do by its roles.
    public List<Acl> acls() throws Failure {
        return list(RequestCode.AUTH_LIST_ACL, Fields.of(UserRequest.ListAcls.OWN_ONLY, "true")).stream()
                .map(acl -> AclInfo.own(
                        AclInfo.userOf(JsonObject.asObject("an ACL", acl).requiredText(SUBJECT)), acl))
                .filter(acl -> !acl.isEmpty())
                .toList();
    }

    /// Adds these entries, each instead of the one that has its resource.
    public void put(Acl entries) throws Failure {
        report(
                RequestCode.AUTH_CREATE_ACL,
                Fields.of(SUBJECT, AclInfo.subjectOf(entries.user())),
                new AclInfo(entries));
    }

    /// Removes the entry for a resource; all of the user if it is empty.
    public void removeAcl(String user, String resource) throws Failure {
        var fields = Fields.builder().add(SUBJECT, AclInfo.subjectOf(user));
        if (!resource.isEmpty()) fields.add("resource", resource);
        report(RequestCode.AUTH_DELETE_ACL, fields.build(), Response.NO_BODY);
    }

    /// Removes the entry for a resource from those that decide only where no other does.
    public void removeDefault(String user, String resource) throws Failure {
        var fields = Fields.of(SUBJECT, AclInfo.subjectOf(user), "resource", resource, "policyType", "Default");
        report(RequestCode.AUTH_DELETE_ACL, fields, Response.NO_BODY);
    }

    private List<JsonValue> list(int code, Fields fields) throws Failure {
        var body = report(code, fields, Response.NO_BODY);
        return body.byteSize() > 0 && Json.read(body) instanceof JsonValue.Array array ? array.values() : List.of();
    }

    private void report(int code, Fields fields, JsonBody body) throws Failure {
        report(code, fields, body.encode());
    }

    private MemorySegment report(int code, Fields fields, MemorySegment body) throws Failure {
        return Requests.own().success(nodes, code, fields, body).body();
    }
}
