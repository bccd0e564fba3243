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

    /// Of the request that registers it. Clients never use `haServerAddr`, but it has to be there.
    Fields fields() {
        return Fields.builder()
                .addAll(identity())
                .add("haServerAddr", address.toString())
                .add("compressed", false)
                .add("bodyCrc32", 0)
                .build();
    }

    /// Of the request that takes it back.
    Fields identity() {
        return Fields.builder()
                .add("brokerName", broker)
                .add("brokerAddr", address.toString())
                .add("clusterName", cluster)
                .add("brokerId", id)
                .build();
    }

    /// A name server compares versions for equality only, and takes topics only with another version than before.
    MemorySegment body(long counter, long wallMillis) {
        var configs = new TopicConfigs(topics, new DataVersion(counter, term, wallMillis));
        return Json.writeBytes(JsonObject.builder()
                .put("topicConfigSerializeWrapper", configs.toJson())
                .put("filterServerList", JsonValue.Array.of(List.of()))
                .build());
    }
}
