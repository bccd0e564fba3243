// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.config;

import io.trijet.environment.Address;
import java.util.List;
import java.util.Optional;

/// The one address that routes name instead of the nodes': a load balancer's, which outlives every node.
///
/// `ports` are those of the shards, by their numbers. `ip` is the host's IP address, which message ids need; empty if
/// the name could not be resolved.
public record PublicAddress(String host, Optional<String> ip, List<Integer> ports) {
    public PublicAddress {
        ports = List.copyOf(ports);
    }

    public Address of(int shard) {
        return new Address(host, ports.get(shard < ports.size() ? shard : 0));
    }

    /// The same as messages record it.
    public Optional<Address> storeHostOf(int shard) {
        return ip.map(literal -> new Address(literal, of(shard).port()));
    }
}
