// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.overload;

import io.trijet.harness.grpc.GrpcAccess;
import java.util.Optional;

/// The settings of a load generator. `connections` is the number of connections to each node, `window` the number of
/// sends in flight in a closed loop, and `backlogMillis` how long a lean client keeps a send that it cannot write.
record GeneratorPlan(
        LoadKind kind,
        String nameServers,
        String endpoints,
        int bodyBytes,
        int connections,
        int window,
        int backlogMillis) {
    static final String TOPIC = "overload";
    /// The number of queues per shard.
    static final int QUEUES = 8;

    GrpcAccess grpc() {
        return new GrpcAccess(endpoints, Optional.empty());
    }
}
