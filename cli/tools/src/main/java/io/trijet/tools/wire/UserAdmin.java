// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.wire;

import io.trijet.environment.Address;
import io.trijet.protocol.Fields;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.Response;
import io.trijet.protocol.UserRequest;
import io.trijet.protocol.access.Acl;
import io.trijet.protocol.access.ResourcePattern;
import io.trijet.protocol.body.AclInfo;
import io.trijet.protocol.body.JsonBody;
import io.trijet.protocol.body.UserAccount;
import io.trijet.protocol.body.UserInfo;
import io.trijet.protocol.edit.Edit;
import io.trijet.protocol.json.Json;
import io.trijet.protocol.json.JsonObject;
import io.trijet.protocol.json.JsonValue;
import io.trijet.tools.exit.ExitCode;
import io.trijet.tools.exit.Failure;
import java.lang.foreign.MemorySegment;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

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

    /// Returns all users with their roles and the state of their secret rotations.
    public List<UserAccount> accounts() throws Failure {
        return list(RequestCode.AUTH_LIST_USER, Fields.NONE).stream()
                .map(UserAccount::fromJson)
                .toList();
    }

    public void create(UserInfo user) throws Failure {
        apply(new Edit.CreateUser(user));
    }

    public void update(UserInfo user) throws Failure {
        apply(new Edit.AlterUser(user));
    }

    /// Sets a new secret for the user. The previous secret stays valid for `overlap`.
    public void rotate(String user, String secret, Duration overlap) throws Failure {
        send(
                RequestCode.AUTH_ROTATE_SECRET,
                Fields.builder()
                        .add(USER, user)
                        .add("overlapMillis", overlap.toMillis())
                        .build(),
                new UserInfo(user, Optional.of(secret), Optional.empty(), Optional.empty()));
    }

    public void finishRotation(String user) throws Failure {
        send(RequestCode.AUTH_FINISH_ROTATION, Fields.of(USER, user), Response.NO_BODY);
    }

    public void delete(String user) throws Failure {
        apply(new Edit.DeleteUser(user));
    }

    /// Replaces the user's roles with the given ones.
    public void setRoles(String user, List<String> roles) throws Failure {
        // An argument may itself be a comma-separated list.
        var names = roles.stream()
                .flatMap(list -> Stream.of(list.split(",", -1)))
                .map(String::strip)
                .filter(role -> !role.isEmpty());
        apply(new Edit.SetRoles(user, names.toList()));
    }

    /// Returns the ACLs of all users and roles. A user's ACL excludes the permissions inherited from its roles.
    public List<Acl> acls() throws Failure {
        return list(RequestCode.AUTH_LIST_ACL, Fields.of(UserRequest.ListAcls.OWN_ONLY, "true")).stream()
                .map(acl -> AclInfo.own(
                        AclInfo.userOf(JsonObject.asObject("an ACL", acl).requiredText(SUBJECT)), acl))
                .filter(acl -> !acl.isEmpty())
                .toList();
    }

    /// Adds the policy entries, replacing existing entries for the same resources.
    public void put(Acl entries) throws Failure {
        apply(new Edit.PutAcl(entries));
    }

    /// Removes the user's entry for a resource, or all of its entries if `resource` is empty.
    public void removeAcl(String user, String resource) throws Failure {
        apply(new Edit.DeleteAcl(user, resource.isEmpty() ? Optional.empty() : Optional.of(pattern(resource)), false));
    }

    /// Removes the entry for a resource from the user's default policies.
    public void removeDefault(String user, String resource) throws Failure {
        apply(new Edit.DeleteAcl(user, Optional.of(pattern(resource)), true));
    }

    private static ResourcePattern pattern(String resource) throws Failure {
        return ResourcePattern.of(resource.strip())
                .orElseThrow(
                        () -> new Failure(ExitCode.REJECTED, "invalid resource '" + resource + "'", "trijet acl list"));
    }

    private void apply(Edit edit) throws Failure {
        new ClusterAdmin(nodes).editor().apply(edit);
    }

    private List<JsonValue> list(int code, Fields fields) throws Failure {
        var body = send(code, fields, Response.NO_BODY);
        return body.byteSize() > 0 && Json.readResponse(body) instanceof JsonValue.Array array
                ? array.values()
                : List.of();
    }

    private void send(int code, Fields fields, JsonBody body) throws Failure {
        send(code, fields, body.encode());
    }

    private MemorySegment send(int code, Fields fields, MemorySegment body) throws Failure {
        return Requests.own().success(nodes, code, fields, body).body();
    }
}
