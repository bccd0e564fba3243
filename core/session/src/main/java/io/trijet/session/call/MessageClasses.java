// SPDX-License-Identifier: Apache-2.0
package io.trijet.session.call;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import java.util.HashSet;
import java.util.Set;

/// Initialises the several hundred generated classes that RocketMQ's calls use. That takes a quarter of a second of
/// CPU time, which on an event loop could cost a leader its quorum.
public final class MessageClasses {
    private MessageClasses() {}

    /// Initialises the classes of all requests and responses. Must not be called on an event loop.
    public static void initialise() {
        var seen = new HashSet<Descriptor>();
        for (var method : Method.values()) {
            if (!method.isMessaging()) continue;
            initialise(method.request(), seen);
            initialise(method.response(), seen);
        }
    }

    /// Builds, writes and parses a message of this type and of every type in it.
    private static void initialise(Message type, Set<Descriptor> seen) {
        if (!seen.add(type.getDescriptorForType())) return;
        var builder = type.newBuilderForType();
        try {
            var _ = type.getParserForType().parseFrom(builder.build().toByteArray());
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("protobuf cannot read what it wrote", e);
        }
        for (var field : type.getDescriptorForType().getFields())
            if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE)
                initialise(builder.newBuilderForField(field).getDefaultInstanceForType(), seen);
    }
}
