// SPDX-License-Identifier: Apache-2.0
package io.trijet.config;

import io.trijet.environment.Address;
import io.trijet.environment.NodeId;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.Predicate;

/// Finds the configured member that runs on this machine: the only one with a local address. Empty if the members are
/// on loopback.
final class LocalMember {
    private LocalMember() {}

    static Optional<Map.Entry<NodeId, Address>> of(SequencedMap<NodeId, Address> members, Predicate<String> isLocal) {
        if (members.size() < 2) return Optional.empty();
        var own = members.entrySet().stream()
                .filter(member -> isLocal.test(member.getValue().host()))
                .toList();
        return own.size() == 1 ? Optional.of(own.getFirst()) : Optional.empty();
    }

    /// Returns whether `host` is a non-loopback address of this machine.
    static boolean isLocal(String host) {
        try {
            var ip = InetAddress.getByName(host);
            return !ip.isLoopbackAddress() && NetworkInterface.getByInetAddress(ip) != null;
        } catch (UnknownHostException | SocketException _) {
            return false;
        }
    }
}
