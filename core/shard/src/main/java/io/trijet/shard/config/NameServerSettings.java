// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.config;

/// What the node's name server does beyond its own cluster. `foreignBrokers`: brokers of RocketMQ may register with it.
/// `httpUrl` is where this node's control API listens, for tools that know only a name server; empty without one.
public record NameServerSettings(boolean foreignBrokers, String httpUrl) {
    public static NameServerSettings defaults() {
        return new NameServerSettings(false, "");
    }
}
