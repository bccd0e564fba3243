// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.body;

import io.trijet.protocol.json.JsonObject;
import io.trijet.protocol.json.JsonValue;
import java.util.List;

/// Every connection of a consumer group's clients, on any node, with what that client subscribes to.
public record GroupMembers(List<Member> members) implements JsonBody {
    /// One connection. If several processes use one client id, `sharesId` is set for one connection of each.
    public record Member(ClientConnection connection, ConsumerRegistration registration, boolean sharesId) {
        private static Member fromJson(JsonValue value) {
            var member = JsonObject.asObject("a member", value);
            return new Member(
                    ClientConnection.fromJson(member.object("connection").orElseThrow()),
                    ConsumerRegistration.fromJson(member.object("registration").orElseThrow()),
                    member.bool("sharesId", false));
        }

        private JsonObject toJson() {
            var json = JsonObject.builder()
                    .put("connection", connection.toJson())
                    .put("registration", registration.toJson());
            return (sharesId ? json.put("sharesId", true) : json).build();
        }
    }

    public GroupMembers {
        members = List.copyOf(members);
    }

    public static GroupMembers fromJson(JsonValue value) {
        return new GroupMembers(JsonObject.asObject("members", value).list("members", Member::fromJson));
    }

    @Override
    public JsonObject toJson() {
        return JsonObject.builder().put("members", members, Member::toJson).build();
    }
}
