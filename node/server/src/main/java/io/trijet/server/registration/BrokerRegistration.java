// SPDX-License-Identifier: Apache-2.0
package io.trijet.server.registration;

import io.trijet.environment.Address;
import io.trijet.protocol.Fields;
import io.trijet.protocol.body.DataVersion;
import io.trijet.protocol.body.TopicConfig;
import io.trijet.protocol.body.TopicConfigs;
import io.trijet.protocol.json.Json;
import io.trijet.protocol.json.JsonObject;
import io.trijet.protocol.json.JsonValue;
import java.lang.foreign.MemorySegment;
import java.util.List;

/// The registration of this node's replica of one broker name with a name server (RocketMQ:
/// `RegisterBrokerRequestHeader`, `RegisterBrokerBody`). Id 0 is the leader in this term.
record BrokerRegistration(
        String cluster, String broker, Address address, long id, long term, List<TopicConfig> topics) {
    BrokerRegistration {
        topics = List.copyOf(topics);
    }

    /// Returns the header fields of the register request. `haServerAddr` is required, although clients never use
    /// it.
    Fields fields() {
        return Fields.builder()
                .addAll(identity())
                .add("haServerAddr", address.toString())
                .add("compressed", false)
                .add("bodyCrc32", 0)
                .build();
    }

    /// Returns the header fields that identify the broker, which are all that the unregister request needs.
    Fields identity() {
        return Fields.builder()
                .add("brokerName", broker)
                .add("brokerAddr", address.toString())
                .add("clusterName", cluster)
                .add("brokerId", id)
                .build();
    }

    /// Returns the body of the register request. A name server compares data versions only for equality, and
    /// updates the topics only if the version has changed.
    MemorySegment body(long counter, long wallMillis) {
        var configs = new TopicConfigs(topics, new DataVersion(counter, term, wallMillis));
        return Json.writeBytes(JsonObject.builder()
                .put("topicConfigSerializeWrapper", configs.toJson())
                .put("filterServerList", JsonValue.Array.of(List.of()))
                .build());
    }
}
