// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.grpc;

import io.trijet.protocol.Fields;

/// A message that a consumer of a group has and did not acknowledge.
record Held(String group, String topic, Handle handle) {
    /// What a request about it names.
    Fields.Builder fields() {
        return Fields.builder()
                .add("consumerGroup", group)
                .add("topic", topic)
                .add("queueId", handle.queueId())
                .add("offset", handle.queueOffset())
                .add("extraInfo", handle.receipt().write())
                .add("bname", handle.broker());
    }
}
