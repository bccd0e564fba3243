// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.cluster;

import io.trijet.environment.Address;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.RequestCode;
import io.trijet.tools.wire.OwnCredentials;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.time.Duration;

/// Sends one message to one node, ignoring routes, to find out how that particular node handles it.
///
/// `topic` has a queue 0 on the broker name `broker`. The connection waits at most `timeout`.
public record PlainSend(String topic, String broker, Duration timeout) {
    /// Sends the message to the node at `address`, and returns its response.
    public Frame to(String address, byte[] body) throws IOException {
        try (var client = OwnCredentials.connect(Address.parse(address), timeout)) {
            return client.call(RequestCode.SEND_MESSAGE_V2, fields(), MemorySegment.ofArray(body));
        }
    }

    /// Returns the request's header fields, under the one-letter names of `SendMessageRequestHeaderV2`.
    public Fields fields() {
        return Fields.builder()
                .add("a", "trijet-plain-send")
                .add("b", topic)
                .add("c", "TBW102")
                .add("d", 4)
                .add("e", 0)
                .add("f", 0)
                .add("g", System.currentTimeMillis())
                .add("h", 0)
                .add("i", "WAIT\u0001true\u0002")
                .add("m", false)
                .add("n", broker)
                .build();
    }
}
