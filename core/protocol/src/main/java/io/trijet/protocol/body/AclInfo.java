// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.body;

import io.trijet.protocol.access.Acl;
import io.trijet.protocol.access.Action;
import io.trijet.protocol.access.AddressRange;
import io.trijet.protocol.access.PolicyEntry;
import io.trijet.protocol.access.ResourcePattern;
import io.trijet.protocol.access.RoleName;
import io.trijet.protocol.json.JsonObject;
import io.trijet.protocol.json.JsonValue;
import io.trijet.protocol.json.MalformedJsonException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;

/// The policies of one user as tools write and read them (RocketMQ: `AclInfo`), including those inherited from the
/// user's roles: RocketMQ's tools cannot distinguish the two.
public record AclInfo(Acl acl, List<Acl> ofRoles) implements JsonBody {
    private static final String ROLE = "role";
    private static final String USER = "User:";
    private static final String CUSTOM = "Custom";
    private static final String DEFAULT = "Default";

    public AclInfo {
        ofRoles = List.copyOf(ofRoles);
    }

    /// Wraps the policies of a user or role, with none inherited.
    public AclInfo(Acl acl) {
        this(acl, List.of());
    }

    /// Returns the user name in a subject `User:name`. A subject `Role:name` keeps its prefix (see `RoleName`).
    public static String userOf(String subject) {
        if (RoleName.isRole(subject)) return RoleName.asUser(RoleName.of(subject));
        boolean isUser = subject.regionMatches(true, 0, USER, 0, USER.length()) && subject.length() > USER.length();
        if (!isUser)
            throw new MalformedJsonException("the subject must be User:name or Role:name, was '" + subject + "'");
        return subject.substring(USER.length());
    }

    public static String subjectOf(String user) {
        return RoleName.isRole(user) ? user : USER + user;
    }

    /// Returns whether the policy type is `Default`, which applies only where no custom policy matches. A blank
    /// type means `Custom`.
    public static boolean isDefault(String policyType) {
        if (policyType.isBlank() || policyType.equalsIgnoreCase(CUSTOM)) return false;
        if (policyType.equalsIgnoreCase(DEFAULT)) return true;
        throw new MalformedJsonException("policyType must be Custom or Default, was '" + policyType + "'");
    }

    /// Decodes the user's own policies from a response, skipping inherited ones. The result may be empty.
    public static Acl own(String user, JsonValue value) {
        return read(user, value, true);
    }

    public static AclInfo fromJson(String user, JsonValue value) {
        var acl = read(user, value, false);
        if (acl.isEmpty()) throw new MalformedJsonException("the ACL has no policy entries");
        return new AclInfo(acl);
    }

    private static Acl read(String user, JsonValue value, boolean isOwnOnly) {
        var custom = new ArrayList<PolicyEntry>();
        var defaults = new ArrayList<PolicyEntry>();
        for (var policy : JsonObject.asObject("an ACL", value).objects("policies")) {
            var entries = isDefault(policy.text("policyType", "")) ? defaults : custom;
            for (var entry : policy.objects("entries"))
                if (!isOwnOnly || entry.text(ROLE).isEmpty()) entries.add(entry(entry));
        }
        return new Acl(user, custom, defaults);
    }

    private static PolicyEntry entry(JsonObject entry) {
        return entry(
                entry.text("resource", ""),
                entry.texts("actions"),
                entry.texts("sourceIps"),
                entry.text("decision", ""));
    }

    /// Parses a policy entry. Throws `MalformedJsonException` with the expected form if it is invalid.
    public static PolicyEntry entry(String resource, List<String> actions, List<String> sources, String decision) {
        var pattern = ResourcePattern.of(resource)
                .orElseThrow(
                        () -> new MalformedJsonException("a resource must be Topic:name, Group:name or Cluster:name,"
                                + " with a trailing * to match a prefix, or * for everything; was '" + resource + "'"));
        if (actions.isEmpty()) throw new MalformedJsonException("the policy for " + resource + " has no actions");
        boolean isAllowed = decision.equalsIgnoreCase("Allow");
        if (!isAllowed && !decision.equalsIgnoreCase("Deny"))
            throw new MalformedJsonException("the decision must be Allow or Deny, was '" + decision + "'");
        return new PolicyEntry(
                pattern,
                actions.stream().map(AclInfo::action).distinct().toList(),
                sources.stream().map(AclInfo::source).toList(),
                isAllowed);
    }

    private static Action action(String text) {
        return Action.of(text)
                .orElseThrow(() -> new MalformedJsonException(
                        "an action must be All, Pub, Sub, Create, Update, Delete, Get or List; was '" + text + "'"));
    }

    private static AddressRange source(String text) {
        return AddressRange.of(text)
                .orElseThrow(() -> new MalformedJsonException(
                        "a source must be an IP address or a range such as 10.1.0.0/16, was '" + text + "'"));
    }

    @Override
    public JsonObject toJson() {
        var policies = new ArrayList<JsonObject>();
        add(policies, CUSTOM, Acl::custom);
        add(policies, DEFAULT, Acl::defaults);
        return JsonObject.builder()
                .put("subject", subjectOf(acl.user()))
                .put("policies", JsonValue.Array.of(policies))
                .build();
    }

    private void add(List<JsonObject> policies, String type, Function<Acl, List<PolicyEntry>> part) {
        var entries = new ArrayList<Supplier<JsonObject>>();
        for (var role : ofRoles)
            for (var entry : part.apply(role))
                entries.add(
                        () -> write(entry).put(ROLE, RoleName.of(role.user())).build());
        // The user's own entries go last: a tool such as `copyAcl` keeps the last entry for each resource.
        for (var entry : part.apply(acl)) entries.add(() -> write(entry).build());
        if (!entries.isEmpty())
            policies.add(JsonObject.builder()
                    .put("policyType", type)
                    .put("entries", entries, Supplier::get)
                    .build());
    }

    private static JsonObject.Builder write(PolicyEntry entry) {
        return JsonObject.builder()
                .put("resource", entry.resource().toString())
                .put("actions", entry.actions(), action -> new JsonValue.Text(action.text()))
                .put("sourceIps", entry.sources(), source -> new JsonValue.Text(source.toString()))
                .put("decision", entry.decision());
    }
}
