// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol;

import static io.trijet.protocol.Command.By.ANY_REPLICA;
import static io.trijet.protocol.Command.Scope.MEMBERS;
import static io.trijet.protocol.Command.command;
import static io.trijet.protocol.Command.to;
import static io.trijet.protocol.RequestPermissions.cluster;
import static io.trijet.protocol.access.Action.UPDATE;

import java.lang.foreign.MemorySegment;

/// A `Push` with its target client. As a request, it makes a member deliver the push to one of its own clients and
/// return that client's response.
///
/// `group` is the producer group for a transaction check, empty for a reply, and otherwise the consumer group.
public record PushToClient(String clientId, String group, Push push) implements Request.WithBody {
    static final Command COMMAND =
            command(to("PUSH_TO_CLIENT", 4063, MEMBERS, ANY_REPLICA), PushToClient::read, cluster(UPDATE));

    /// The prefix added to the header field names of the wrapped push request. An admin tool may have chosen those
    /// names, so they could otherwise collide with this request's own fields.
    private static final String PREFIX = ".";

    private static PushToClient read(Fields in, MemorySegment body) throws InvalidRequestException {
        var fields = Fields.builder();
        in.forEach((name, value) -> {
            if (name.startsWith(PREFIX)) fields.add(name.substring(PREFIX.length()), value);
        });
        var push = new Push(in.integer("code"), in.flag("isOneWay", false), fields.build(), body);
        return new PushToClient(in.text("clientId"), in.optionalText("group").orElse(""), push);
    }

    /// Returns this request's header fields. Its body is the body of the push.
    public Fields fields() {
        var fields = Fields.builder()
                .add("clientId", clientId)
                .add("group", group)
                .add("code", push.code())
                .add("isOneWay", push.isOneWay());
        push.fields().forEach((name, value) -> fields.add(PREFIX + name, value));
        return fields.build();
    }

    @Override
    public PushToClient withBody(MemorySegment other) {
        return new PushToClient(clientId, group, new Push(push.code(), push.isOneWay(), push.fields(), other));
    }
}
