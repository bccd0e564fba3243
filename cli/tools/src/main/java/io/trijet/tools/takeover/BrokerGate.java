// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.takeover;

import io.trijet.environment.Address;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Permission;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.body.QueueCounts;
import io.trijet.protocol.body.TopicConfig;
import io.trijet.tools.exit.ExitCode;
import io.trijet.tools.exit.Failure;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/// Closes an old broker to producers, at every responding name server of its cluster, and reopens it.
///
/// Only the name servers direct producers elsewhere: the broker accepts whatever still arrives. It can reopen itself
/// when it registers again, and every new master does, so `BrokerWatch` checks repeatedly.
public record BrokerGate(RemoteCluster cluster, String broker) {
    private static final String BROKER = "brokerName";
    /// The default, minimum and maximum interval at which a RocketMQ broker registers with its name servers.
    private static final int DEFAULT_PERIOD_MILLIS = 30_000,
            SHORTEST_PERIOD_MILLIS = 10_000,
            LONGEST_PERIOD_MILLIS = 60_000;

    /// Closes the broker to producers. Throws if a topic would be left without a writable broker, or if an ordered
    /// topic has not been migrated yet. Topics in `unused` are exempt.
    public void close(InventoryReader reader, Set<String> unused) throws Failure {
        requireRegistered(reader);
        var topics = topics(reader);
        topics.removeAll(unused);
        var stranded = stranded(topics, reader.ours());
        if (!stranded.isEmpty())
            throw new Failure(
                    ExitCode.REJECTED,
                    "producers of these topics have no broker other than " + broker
                            + ", or their keys would move to other queues: " + String.join(", ", stranded),
                    "trijet takeover copy creates them in this cluster, trijet takeover move TOPIC"
                            + " moves an ordered topic, and --unused TOPIC skips a topic without producers");
        wipe();
    }

    /// Returns how long a closed RocketMQ broker may still reopen itself to producers. After a topic change, its
    /// next periodic registration restores its write permission on the name servers. It may need an earlier
    /// registration to learn of the change (`orderTopicConf`), so the result is two registration periods.
    Duration mayOpenWithin(Address master) throws Failure {
        var period = cluster.settings(master).getOrDefault("registerNameServerPeriod", "");
        long millis = period.matches("[0-9]{1,9}") ? Long.parseLong(period) : DEFAULT_PERIOD_MILLIS;
        return Duration.ofMillis(2L * Math.clamp(millis, SHORTEST_PERIOD_MILLIS, LONGEST_PERIOD_MILLIS));
    }

    void wipe() throws Failure {
        for (var nameServer : cluster.present().nameServers()) wipe(nameServer);
    }

    /// Removes the broker's write permission on one name server.
    void wipe(Address nameServer) throws Failure {
        cluster.ask(nameServer, RequestCode.WIPE_WRITE_PERM_OF_BROKER, Fields.of(BROKER, broker));
    }

    /// Reopens the broker to producers. Topics that have moved stay closed, because the broker's own configuration
    /// marks them as not writable.
    public void open(InventoryReader reader) throws Failure {
        requireRegistered(reader);
        var address = master(reader);
        var moved = reader.topics(address).stream()
                .filter(topic -> !Permission.isWritable(topic.permission()))
                .toList();
        for (var nameServer : cluster.present().nameServers()) {
            cluster.ask(nameServer, RequestCode.ADD_WRITE_PERM_OF_BROKER, Fields.of(BROKER, broker));
            boolean isVersion4 = cluster.isVersion4(nameServer);
            for (var topic : moved) {
                var counts = new QueueCounts(
                        broker, topic.readQueues(), topic.writeQueues(), topic.permission(), topic.sysFlag());
                // Version 4 name servers accept this only from the broker, which notifies them when a
                // topic is updated.
                if (isVersion4) putTopic(address, topic);
                else cluster.register(nameServer, topic.name(), List.of(counts));
            }
        }
    }

    /// Has an old broker apply these settings to the topic and notify its name servers.
    private void putTopic(Address address, TopicConfig topic) throws Failure {
        cluster.ask(
                address,
                RequestCode.UPDATE_AND_CREATE_TOPIC,
                Fields.builder()
                        .add("topic", topic.name())
                        .add("defaultTopic", "TBW102")
                        .add("readQueueNums", topic.readQueues())
                        .add("writeQueueNums", topic.writeQueues())
                        .add("perm", topic.permission())
                        .add("topicFilterType", "SINGLE_TAG")
                        .add("topicSysFlag", topic.sysFlag())
                        .add("order", topic.ordered())
                        .build());
    }

    /// Returns the given topics for which any name server still routes producers to this broker.
    List<String> open(Collection<String> topics) throws Failure {
        var open = new ArrayList<String>();
        var present = cluster.present().nameServers();
        for (var topic : topics) {
            boolean isOpen = false;
            for (var nameServer : present)
                isOpen |= cluster.queues(nameServer, topic).stream().anyMatch(this::isOpenHere);
            if (isOpen) open.add(topic);
        }
        return open;
    }

    private boolean isOpenHere(QueueCounts queues) {
        return queues.brokerName().equals(broker) && Permission.isWritable(queues.permission());
    }

    /// Returns the topics that prevent closing this broker: those with no other writable broker, and ordered topics
    /// that have not been migrated yet. `ours` holds the Trijet cluster's broker names.
    private List<String> stranded(Collection<String> topics, Set<String> ours) throws Failure {
        var stranded = new ArrayList<String>();
        var present = cluster.present().nameServers();
        for (var topic : topics) {
            var queues = cluster.queues(present.getFirst(), topic);
            boolean isElsewhere = queues.stream()
                    .anyMatch(counts ->
                            !counts.brokerName().equals(broker) && Permission.isWritable(counts.permission()));
            boolean isToMove =
                    queues.stream().anyMatch(counts -> ours.contains(counts.brokerName()) && counts.permission() == 0);
            if ((isToMove || !isElsewhere) && queues.stream().anyMatch(this::isOpenHere)) stranded.add(topic);
        }
        return stranded;
    }

    List<String> topics(InventoryReader reader) throws Failure {
        return reader.topics(master(reader)).stream()
                .map(TopicConfig::name)
                .collect(Collectors.toCollection(ArrayList::new));
    }

    Address master(InventoryReader reader) throws Failure {
        return reader.masters().of(broker);
    }

    /// Checks the broker name that the operator gave. Call it only at the start of a command: a broker that
    /// unregisters later may be restarting.
    void requireRegistered(InventoryReader reader) throws Failure {
        var names = reader.requireBrokers().names();
        if (!names.contains(broker))
            throw new Failure(
                    ExitCode.USAGE,
                    "old broker " + broker + " does not exist; the old cluster has " + String.join(", ", names),
                    "trijet takeover plan lists them");
    }
}
