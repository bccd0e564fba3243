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

/// Closes an old broker to producers, at every name server of its cluster that answers, and opens it again.
///
/// It is the name servers that tell producers to go elsewhere: the broker takes whatever still comes. It can undo
/// this without being asked, when it registers anew, so `watch` looks again and again.
public record BrokerGate(RemoteCluster cluster, String broker) {
    private static final String BROKER = "brokerName";
    /// Between two registrations of a broker: its default, and the bounds that it keeps whatever is configured.
    private static final int USUAL_PERIOD_MILLIS = 30_000,
            SHORTEST_PERIOD_MILLIS = 10_000,
            LONGEST_PERIOD_MILLIS = 60_000;

    /// Refuses if a topic had no other place to go, but for those that nobody sends to any more.
    public void close(InventoryReader reader, Set<String> unused) throws Failure {
        var topics = topics(reader);
        topics.removeAll(unused);
        var stranded = stranded(topics, reader.ours());
        if (!stranded.isEmpty())
            throw new Failure(
                    ExitCode.REFUSED,
                    "producers could send nowhere else than to " + broker + ", or keys would change their queues: "
                            + String.join(", ", stranded),
                    "trijet takeover copy makes them here, trijet takeover move TOPIC moves what is read in order, and"
                            + " --unused TOPIC leaves out what nobody sends to");
        wipe();
    }

    /// For how long after a change of its topics the broker may still open itself. It tells the name servers with its
    /// next periodic registration; of a changed order configuration it only hears with one, so that takes two.
    Duration mayOpenWithin(InventoryReader reader) throws Failure {
        var period = cluster.settings(address(reader)).getOrDefault("registerNameServerPeriod", "");
        long millis = period.matches("[0-9]{1,9}") ? Long.parseLong(period) : USUAL_PERIOD_MILLIS;
        return Duration.ofMillis(2L * Math.clamp(millis, SHORTEST_PERIOD_MILLIS, LONGEST_PERIOD_MILLIS));
    }

    void wipe() throws Failure {
        for (var nameServer : cluster.present().nameServers()) wipe(nameServer);
    }

    /// At one name server.
    void wipe(Address nameServer) throws Failure {
        cluster.ask(nameServer, RequestCode.WIPE_WRITE_PERM_OF_BROKER, Fields.of(BROKER, broker));
    }

    /// A topic that has moved stays closed there: the broker's own settings say so.
    public void open(InventoryReader reader) throws Failure {
        var address = address(reader);
        var moved = reader.topics(address).stream()
                .filter(topic -> !Permission.isWritable(topic.permission()))
                .toList();
        for (var nameServer : cluster.present().nameServers()) {
            cluster.ask(nameServer, RequestCode.ADD_WRITE_PERM_OF_BROKER, Fields.of(BROKER, broker));
            boolean isVersion4 = cluster.isVersion4(nameServer);
            for (var topic : moved) {
                var counts = new QueueCounts(
                        broker, topic.readQueues(), topic.writeQueues(), topic.permission(), topic.sysFlag());
                // Name servers of version 4 take this from the broker only, which tells them when a topic is set.
                if (isVersion4) putTopic(address, topic);
                else cluster.register(nameServer, topic.name(), List.of(counts));
            }
        }
    }

    /// Has an old broker give the topic these settings, and tell its name servers.
    void putTopic(Address address, TopicConfig topic) throws Failure {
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

    /// Those of these topics that some name server sends producers to this broker with.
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

    /// Topics that producers find on this broker only, or that are read in order and have yet to move to `ours`.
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
        return reader.topics(address(reader)).stream()
                .map(TopicConfig::name)
                .collect(Collectors.toCollection(ArrayList::new));
    }

    private Address address(InventoryReader reader) throws Failure {
        var leaders = reader.oldLeaders();
        var address = leaders.get(broker);
        if (address == null)
            throw new Failure(
                    ExitCode.USAGE,
                    "there is no old broker " + broker + ", only " + String.join(", ", leaders.keySet()),
                    "trijet takeover plan lists them");
        return address;
    }
}
