// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.cluster;

import java.io.IOException;

/// The address at which a member of a cluster on this machine reaches another: the peer's own, or that of a relay
/// between them.
public interface PeerAddresses {
    /// Asked whenever configurations are written.
    String address(NodePlan from, NodePlan to) throws IOException;

    /// The address at which all running members reach a new one: they are all given the same address.
    default String addressForAll(NodePlan to, NodeProcesses running) throws IOException {
        return to.memberAddress();
    }

    /// Everyone by its own address.
    static PeerAddresses direct() {
        return (_, to) -> to.memberAddress();
    }
}
