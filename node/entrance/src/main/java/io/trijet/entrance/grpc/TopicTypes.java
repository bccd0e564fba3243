// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.grpc;

import io.trijet.grpc.wire.Code;
import io.trijet.grpc.wire.MessageType;
import io.trijet.grpc.wire.Status;
import io.trijet.shard.state.Catalog;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/// Types of messages that a topic takes from gRPC clients: those that its attribute `message.type` names,
/// or all (RocketMQ: `DefaultTopicMessageTypeValidator`). Any thread.
record TopicTypes(Supplier<Catalog> catalog) {
    private static final String ATTRIBUTE = "message.type";
    private static final List<MessageType> ALL =
            List.of(MessageType.NORMAL, MessageType.FIFO, MessageType.DELAY, MessageType.TRANSACTION);

    List<MessageType> of(String topic) {
        var config = catalog.get().whole().topic(topic);
        var wanted = config == null ? "" : config.attributes().getOrDefault(ATTRIBUTE, "");
        var named = ALL.stream().filter(type -> type.name().equals(wanted)).toList();
        return named.isEmpty() ? ALL : named;
    }

    /// Why the topic does not take a message of this type.
    Optional<Status> fault(String topic, MessageType actual) {
        var taken = of(topic);
        return taken.contains(actual)
                ? Optional.empty()
                : Optional.of(Replies.status(
                        Code.MESSAGE_PROPERTY_CONFLICT_WITH_TYPE,
                        "topic " + topic + " has " + ATTRIBUTE + " = " + taken.getFirst() + ": the expected type is "
                                + taken.getFirst() + ", but actual type is " + actual));
    }
}
