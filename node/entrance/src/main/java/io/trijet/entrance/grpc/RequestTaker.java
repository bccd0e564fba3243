// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.grpc;

import io.trijet.environment.Connection;
import io.trijet.protocol.Frame;

/// Takes requests as `BrokerNode.handle` does: each came to the address of the group with this number.
@FunctionalInterface
public interface RequestTaker {
    void handle(Frame frame, Connection connection, int shard);
}
