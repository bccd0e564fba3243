// SPDX-License-Identifier: Apache-2.0
package io.trijet.server.registration;

import io.trijet.protocol.body.BrokerAddresses;
import io.trijet.protocol.body.ClusterInfo;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/// Decides what to send to a name server, given its current state. Pure.
///
/// On a name server, a registration replaces any other with the same broker name and id. So a name that a broker of
/// another cluster uses is never registered: clients would read one cluster with the offsets of the other.
final class RegistrationRule {
    private RegistrationRule() {}

    /// Returns the address of another cluster's broker that is registered under this broker name, if any. `own`
    /// holds this cluster's addresses.
    static Optional<String> foreignBroker(ClusterInfo seen, String broker, Set<String> own) {
        return addresses(seen, broker).values().stream()
                .filter(address -> !own.contains(address))
                .findFirst();
    }

    /// Returns whether the name server lists the registration's address under its broker id.
    static boolean isKnown(ClusterInfo seen, BrokerRegistration registration) {
        return registration
                .address()
                .toString()
                .equals(addresses(seen, registration.broker()).get(registration.id()));
    }

    private static SortedMap<Long, String> addresses(ClusterInfo seen, String broker) {
        var addresses = new TreeMap<Long, String>();
        seen.brokers().stream()
                .filter(known -> known.brokerName().equals(broker))
                .map(BrokerAddresses::addresses)
                .forEach(addresses::putAll);
        return addresses;
    }
}
