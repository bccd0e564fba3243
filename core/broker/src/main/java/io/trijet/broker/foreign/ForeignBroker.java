// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.foreign;

import io.trijet.environment.Connection;
import io.trijet.protocol.Permission;
import io.trijet.protocol.RegistrationRequest.RegisterBroker;
import io.trijet.protocol.body.BrokerAddresses;
import io.trijet.protocol.body.DataVersion;
import io.trijet.protocol.body.QueueCounts;
import io.trijet.protocol.body.TopicConfig;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/// One broker name of another cluster: its registered processes and the queues of its topics. It is removed when it has
/// no process left.
///
/// Owned by the first shard's lane.
final class ForeignBroker {
    /// One process, and until when it is alive if nothing more comes of it.
    record BrokerProcess(
            String address,
            String haAddress,
            DataVersion version,
            Connection connection,
            long timeoutNanos,
            long aliveUntilNanos) {
        BrokerProcess alive(long now) {
            return new BrokerProcess(address, haAddress, version, connection, timeoutNanos, now + timeoutNanos);
        }
    }

    final String name;
    final String cluster;
    final TreeMap<Long, BrokerProcess> processes = new TreeMap<>();
    final Map<String, QueueCounts> topics = new HashMap<>();

    ForeignBroker(String name, String cluster) {
        this.name = name;
        this.cluster = cluster;
    }

    BrokerAddresses addresses() {
        var addresses = new TreeMap<Long, String>();
        processes.forEach((id, process) -> addresses.put(id, process.address()));
        return new BrokerAddresses(cluster, name, addresses);
    }

    /// Whether this process says which topics there are: the master, or the first of the slaves that may act for it.
    boolean isDecisive(RegisterBroker request) {
        long id = request.replica().id();
        return id == 0 || (request.mayActForMaster() && processes.firstKey() == id);
    }

    /// How many of these are new.
    long countNew(List<TopicConfig> reported) {
        return reported.stream()
                .filter(topic -> !topics.containsKey(topic.name()))
                .count();
    }

    void put(TopicConfig topic, boolean isReadOnly) {
        int permission = isReadOnly ? topic.permission() & ~Permission.WRITE : topic.permission();
        put(topic.name(), new QueueCounts(name, topic.readQueues(), topic.writeQueues(), permission, topic.sysFlag()));
    }

    void put(String topic, QueueCounts queues) {
        topics.put(topic, queues);
    }

    boolean removeProcesses(Predicate<BrokerProcess> gone) {
        return processes.values().removeIf(gone);
    }
}
