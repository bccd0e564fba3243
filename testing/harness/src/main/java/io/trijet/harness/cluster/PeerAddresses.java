// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.cluster;

import java.io.IOException;

/// Address by which a member of a cluster on this machine reaches another: its own,
/// or one of somebody who stands between them.
public interface PeerAddresses {
    /// Asked whenever configurations are written.
    String address(NodePlan from, NodePlan to) throws IOException;

    /// By which all members that run already reach one that is new: they are told the same address of it.
    default String addressForAll(NodePlan to, NodeProcesses running) throws IOException {
        return to.memberAddress();
    }

    /// Everyone by its own address.
    static PeerAddresses direct() {
        return (_, to) -> to.memberAddress();
    }
}
