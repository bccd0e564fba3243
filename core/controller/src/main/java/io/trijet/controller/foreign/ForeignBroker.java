// SPDX-License-Identifier: Apache-2.0
package io.trijet.controller.foreign;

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
    /// The estimated heap overhead per topic and per broker process. Topic names and addresses are counted
    /// separately.
    private static final int TOPIC_BYTES = 104, PROCESS_BYTES = 1024;

    /// A registered master or slave process. It expires at `aliveUntilNanos` unless it contacts this node again.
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
    private long topicBytes;

    ForeignBroker(String name, String cluster) {
        this.name = name;
        this.cluster = cluster;
    }

    BrokerAddresses addresses() {
        var addresses = new TreeMap<Long, String>();
        processes.forEach((id, process) -> addresses.put(id, process.address()));
        return new BrokerAddresses(cluster, name, addresses);
    }

    /// Returns whether this registration may update the broker's topic list. It must come from the master, or from
    /// the lowest-numbered slave if that may act as master.
    boolean isDecisive(RegisterBroker request) {
        long id = request.replica().id();
        return id == 0 || (request.mayActForMaster() && processes.firstKey() == id);
    }

    /// Returns how many of the reported topics are not known yet.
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
        var shared = new QueueCounts(
                name, queues.readQueues(), queues.writeQueues(), queues.permission(), queues.topicSysFlag());
        if (topics.put(topic, shared) == null) topicBytes += bytes(topic);
    }

    void remove(String topic) {
        if (topics.remove(topic) != null) topicBytes -= bytes(topic);
    }

    /// Returns the estimated heap size of this broker name's processes and topics.
    long bytes() {
        return topicBytes
                + processes.values().stream()
                        .mapToLong(process -> bytes(process.address(), process.haAddress()))
                        .sum();
    }

    /// Returns an upper bound on how much a registration increases `bytes`.
    long addedBytes(RegisterBroker request) {
        long added = bytes(request.replica().address(), request.haAddress());
        var before = processes.get(request.replica().id());
        if (before != null) added -= bytes(before.address(), before.haAddress());
        for (var topic : request.topics().topics()) if (!topics.containsKey(topic.name())) added += bytes(topic.name());
        return added;
    }

    static long bytes(String topic) {
        boolean isLatin1 = topic.chars().allMatch(c -> c < 256);
        return TOPIC_BYTES + (isLatin1 ? 1L : 2L) * topic.length();
    }

    private static long bytes(String address, String haAddress) {
        return PROCESS_BYTES + 2L * (address.length() + haAddress.length());
    }

    boolean removeProcesses(Predicate<BrokerProcess> gone) {
        return processes.values().removeIf(gone);
    }
}
