// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.takeover;

import io.trijet.environment.Address;
import io.trijet.protocol.body.BrokerAddresses;
import io.trijet.tools.exit.ExitCode;
import io.trijet.tools.exit.Failure;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// The master of each broker name at one moment, combined from the `entries` of all responding name servers. Pure.
///
/// A broker name without a master still has its messages, so asking for its master fails with a transient error. So it
/// does while name servers report different masters, because a deposed one lacks the latest messages.
record MasterTable(List<BrokerAddresses> entries) {
    private static final long MASTER_ID = 0;

    MasterTable {
        // A RocketMQ name server keeps an entry without addresses for a registration that it has rejected.
        entries = entries.stream().filter(entry -> !entry.addresses().isEmpty()).toList();
    }

    /// Returns all registered broker names, including those without a master.
    SortedSet<String> names() {
        return entries.stream().map(BrokerAddresses::brokerName).collect(Collectors.toCollection(TreeSet::new));
    }

    /// Returns the master of each given broker name, or throws if any of them is unknown.
    SortedMap<String, Address> of(Set<String> brokers) throws Failure {
        var masters = new TreeMap<String, Address>();
        for (var broker : brokers) masters.put(broker, of(broker));
        return masters;
    }

    Address of(String broker) throws Failure {
        var masters = reported(broker);
        if (masters.isEmpty())
            throw new Failure(
                    ExitCode.TRY_AGAIN,
                    broker + " has no master",
                    "repeat the command once it has one; if it is drained and retired, stop its slaves too");
        if (masters.size() > 1)
            throw new Failure(
                    ExitCode.TRY_AGAIN,
                    "the name servers report different masters of " + broker + ": " + masters,
                    "repeat the command once mqadmin clusterList shows the same master on each name server");
        return masters.getFirst();
    }

    /// Returns the master of the given broker name, which must be known, and all other known masters.
    SortedMap<String, Address> including(String broker) throws Failure {
        var brokers = names();
        brokers.removeIf(other -> reported(other).size() != 1);
        brokers.add(broker);
        return of(brokers);
    }

    /// Returns a master of a registered broker name, or else one of its slaves.
    Address anyReplica(String broker) {
        var masters = reported(broker);
        if (!masters.isEmpty()) return masters.getFirst();
        return Address.parse(replicas(broker).getFirst().firstEntry().getValue());
    }

    private List<Address> reported(String broker) {
        return replicas(broker).stream()
                .filter(byId -> byId.containsKey(MASTER_ID))
                .map(byId -> byId.get(MASTER_ID))
                .distinct()
                .map(Address::parse)
                .toList();
    }

    private List<SortedMap<Long, String>> replicas(String broker) {
        return entries.stream()
                .filter(entry -> entry.brokerName().equals(broker))
                .map(BrokerAddresses::addresses)
                .toList();
    }
}
