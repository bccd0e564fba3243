// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol;

import static io.trijet.protocol.Command.By.LEADER_OF_SAFE_TERM;
import static io.trijet.protocol.Command.Scope.BROKER;
import static io.trijet.protocol.Command.command;
import static io.trijet.protocol.Command.to;
import static io.trijet.protocol.access.Action.DELETE;
import static io.trijet.protocol.access.Action.GET;

import java.util.List;

/// Removes a topic from a consumer group on one broker name, or previews that. A Trijet extension, from feature level 6
/// on. The first broker name must be asked first, and the request can be repeated.
///
/// In the response's header, `FOUND` is true if the group had anything in the topic, `DROPPED` is the number of its
/// unread and unacknowledged messages, and `FIRST` is true for the first broker name.
public record RemovalRequest(String group, String topic, boolean isPreview) implements Request {
    public static final String FOUND = "found";
    public static final String FIRST = "first";
    public static final String DROPPED = "dropped";

    static final List<Command> COMMANDS = List.of(
            command(
                    to("PREVIEW_TOPIC_REMOVAL", RequestCode.PREVIEW_TOPIC_REMOVAL, BROKER, LEADER_OF_SAFE_TERM),
                    (in, _) -> new RemovalRequest(in.text("consumerGroup"), in.text("topic"), true),
                    RequestPermissions.group(RemovalRequest::group, GET)),
            command(
                    to("REMOVE_TOPIC_FROM_GROUP", RequestCode.REMOVE_TOPIC_FROM_GROUP, BROKER, LEADER_OF_SAFE_TERM),
                    (in, _) -> new RemovalRequest(in.text("consumerGroup"), in.text("topic"), false),
                    RequestPermissions.group(RemovalRequest::group, DELETE)));

    public int code() {
        return isPreview ? RequestCode.PREVIEW_TOPIC_REMOVAL : RequestCode.REMOVE_TOPIC_FROM_GROUP;
    }

    public Fields fields() {
        return Fields.of("consumerGroup", group, "topic", topic);
    }
}
