// SPDX-License-Identifier: Apache-2.0
package io.trijet.controller.access;

import io.trijet.controller.catalog.ListResponses;
import io.trijet.controller.catalog.ListResponses.Draft;
import io.trijet.protocol.Response;
import io.trijet.protocol.UserRequest;
import io.trijet.protocol.access.Acl;
import io.trijet.protocol.access.PolicyEntry;
import io.trijet.protocol.body.AclInfo;
import io.trijet.protocol.json.JsonValue;
import io.trijet.shard.state.AccessTable;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/// Builds the response to one request for a list of policies.
///
/// The list repeats a role's entries for each of its users, so it can be thousands of times as large as the stored
/// policies. It is encoded one subject at a time, and only as far as a frame can hold it.
final class AclListing {
    private final AccessTable table;
    private final UserRequest.ListAcls request;
    private final Map<String, Acl> filteredRoles = new HashMap<>();

    AclListing(AccessTable table, UserRequest.ListAcls request) {
        this.table = table;
        this.request = request;
    }

    Draft draft(ListResponses lists) {
        var found = subjects().stream()
                .map(subject -> new AclInfo(filter(table.acl(subject)), inherited(subject)))
                .filter(info ->
                        !info.acl().isEmpty() || !info.ofRoles().stream().allMatch(Acl::isEmpty))
                .toList();
        if (found.isEmpty()) return Draft.of(Response.ok());
        return lists.bounded(JsonValue.Array.of(found, AclInfo::toJson), "filter it by subject or resource");
    }

    private Set<String> subjects() {
        var subjects = new TreeSet<String>();
        for (var acl : table.acls()) subjects.add(acl.user());
        for (var given : table.roles()) subjects.add(given.user());
        subjects.removeIf(user -> !AclInfo.subjectOf(user).contains(request.subjectFilter()));
        return subjects;
    }

    private List<Acl> inherited(String user) {
        if (request.isOwnOnly()) return List.of();
        return table.aclsOfRoles(user).stream()
                .map(role -> filteredRoles.computeIfAbsent(role.user(), _ -> filter(role)))
                .filter(role -> !role.isEmpty())
                .toList();
    }

    private Acl filter(Acl acl) {
        return new Acl(acl.user(), filter(acl.custom()), filter(acl.defaults()));
    }

    private List<PolicyEntry> filter(List<PolicyEntry> entries) {
        return entries.stream()
                .filter(entry -> entry.resource().toString().contains(request.resourceFilter()))
                .toList();
    }
}
