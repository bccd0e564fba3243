// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime;

import io.trijet.environment.Address;
import io.trijet.environment.NodeId;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// The cluster's members, their member addresses, and the secret by which they authenticate.
///
/// Without a secret every address must be loopback, because anybody who reaches a member port could pose as a
/// member.
public record MemberAddresses(
        String clusterId,
        NodeId self,
        Address listen,
        SortedMap<NodeId, Address> members,
        Optional<ClusterSecret> secret) {
    public MemberAddresses {
        members = new TreeMap<>(members);
        if (!members.containsKey(self)) {
            throw new IllegalArgumentException("node " + self + " is not one of the members " + members.keySet());
        }
        if (secret.isEmpty()) {
            requireLoopback("member-listen", listen);
            members.forEach((node, address) -> requireLoopback("member " + node, address));
        }
    }

    /// Rejects a joining node, with an `IllegalArgumentException`, if members could not communicate with it
    /// securely.
    public void check(NodeId node, Address address) {
        if (secret.isEmpty()) requireLoopback("member " + node, address);
    }

    private static void requireLoopback(String what, Address address) {
        try {
            if (InetAddress.getByName(address.host()).isLoopbackAddress()) return;
        } catch (UnknownHostException e) {
            throw new IllegalArgumentException(what + " has an unknown host: " + address, e);
        }
        throw new IllegalArgumentException(
                what + " is " + address + ", which is not a loopback address: nodes that communicate"
                        + " over a network need a shared secret, set secret-file");
    }
}
