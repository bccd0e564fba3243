// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.cluster;

import java.io.IOException;

/// The address at which a member of a cluster on this machine reaches another: the peer's own, or that of a relay
/// between them.
public interface PeerAddresses {
    /// Returns the address at which `from` reaches `to`. Called whenever the configuration files are written.
    String address(NodePlan from, NodePlan to) throws IOException;

    /// Returns whether `addressForAll` works on this operating system.
    default boolean supportsJoining() {
        return true;
    }

    /// Returns the address to advertise for a node that joins a running cluster. All existing members connect to
    /// this one address.
    default String addressForAll(NodePlan to, NodeProcesses running) throws IOException {
        return to.memberAddress();
    }

    /// Returns an instance that connects the nodes directly, without fault-injecting proxies between them.
    static PeerAddresses direct() {
        return (_, to) -> to.memberAddress();
    }
}
