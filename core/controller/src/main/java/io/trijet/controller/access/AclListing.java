// SPDX-License-Identifier: Apache-2.0
package io.trijet.controller.access;

import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.UserRequest;
import io.trijet.protocol.access.Acl;
import io.trijet.protocol.access.PolicyEntry;
import io.trijet.protocol.body.AclInfo;
import io.trijet.shard.state.AccessTable;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/// Builds the response to one request for a list of policies.
///
/// The list repeats a role's entries for each of its users, so it can be thousands of times as large as the stored
/// policies. It is encoded one subject at a time, and only as far as a frame can hold it.
final class AclListing {
    /// A lower bound on the JSON size of a policy entry.
    private static final int MIN_ENTRY_BYTES = 64;

    private final AccessTable table;
    private final UserRequest.ListAcls request;
    private final Map<String, Acl> filteredRoles = new HashMap<>();

    AclListing(AccessTable table, UserRequest.ListAcls request) {
        this.table = table;
        this.request = request;
    }

    Response response(int maxBytes) {
        var found = subjects().stream()
                .map(subject -> new AclInfo(filter(table.acl(subject)), inherited(subject)))
                .filter(info -> entryCount(info) > 0)
                .toList();
        if (found.isEmpty()) return Response.ok();
        if (found.stream().mapToLong(AclListing::entryCount).sum() * MIN_ENTRY_BYTES > maxBytes)
            return tooLarge(maxBytes);
        var elements = new ArrayList<MemorySegment>();
        long bytes = 1;
        for (var info : found) {
            elements.add(info.encode());
            bytes += 1 + elements.getLast().byteSize();
            if (bytes > maxBytes) return tooLarge(maxBytes);
        }
        return Response.ok(jsonArray(elements, (int) bytes));
    }

    private static long entryCount(AclInfo info) {
        return Stream.concat(Stream.of(info.acl()), info.ofRoles().stream())
                .mapToInt(acl -> acl.custom().size() + acl.defaults().size())
                .sum();
    }

    private static Response tooLarge(int maxBytes) {
        return Response.reject(
                ResponseCode.SYSTEM_ERROR,
                "the list of policies exceeds frame-limit = " + maxBytes + ": filter it by subject or resource");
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

    private static MemorySegment jsonArray(List<MemorySegment> elements, int bytes) {
        var array = ByteBuffer.allocate(bytes);
        for (var element : elements)
            array.put((byte) (array.position() == 0 ? '[' : ',')).put(element.asByteBuffer());
        return MemorySegment.ofArray(array.put((byte) ']').array());
    }
}
