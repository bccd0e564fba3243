// SPDX-License-Identifier: Apache-2.0
package io.trijet.cluster.config;

import java.util.Optional;

/// The name server settings that reach beyond the node's own cluster. With `foreignBrokers`, RocketMQ brokers may
/// register with it. `httpUrl` is where this node's control API listens, for tools that know only a name server; empty
/// if there is none. Routes name the `publicAddress` if there is one.
public record NameServerSettings(boolean foreignBrokers, String httpUrl, Optional<PublicAddress> publicAddress) {
    public static NameServerSettings defaults() {
        return new NameServerSettings(false, "", Optional.empty());
    }
}
