// SPDX-License-Identifier: Apache-2.0
package io.trijet.cluster.config;

import io.trijet.environment.Address;
import java.util.List;
import java.util.Optional;

/// The single address that routes name instead of the nodes' own: that of a load balancer, which outlives every node.
///
/// `ports` are the shards' ports, by shard number. `ip` is the host's IP address, which message ids need; empty if the
/// name could not be resolved.
public record PublicAddress(String host, Optional<String> ip, List<Integer> ports) {
    public PublicAddress {
        ports = List.copyOf(ports);
    }

    public Address of(int shard) {
        return new Address(host, ports.get(shard < ports.size() ? shard : 0));
    }

    /// Returns the shard's public address in IP form, as stored in messages; empty if the host was not resolved.
    public Optional<Address> storeHostOf(int shard) {
        return ip.map(literal -> new Address(literal, of(shard).port()));
    }
}
