// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.harness.cluster.NodePlan;
import io.trijet.harness.evidence.Acknowledged;
import io.trijet.harness.evidence.SentMessageId;
import io.trijet.harness.workload.ConsumingApplication;
import io.trijet.harness.workload.SendingApplication;
import io.trijet.integration.client.Clients;
import io.trijet.integration.cluster.Programs;
import io.trijet.integration.cluster.TestCluster;
import io.trijet.integration.hosts.DelayLine;
import io.trijet.integration.hosts.Hosts;
import io.trijet.integration.traffic.Sends;
import io.trijet.protocol.message.MessageCodec;
import io.trijet.protocol.message.PropertyNames;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.rocketmq.client.consumer.MessageSelector;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Two zones on hosts of their own, 10 ms apart. The link between them fails, and an operator recovers the smaller
/// one although the larger one runs on with its clients.
@Tag("long")
@Tag("needs:ip")
final class WrongRecoveryTest {
    private static final Duration DISTANCE = Duration.ofMillis(10);
    private static final SendingApplication.Pace PACE =
            new SendingApplication.Pace(2, Duration.ofMillis(10), OptionalInt.of(1_000));

    private static final Pattern STORED = Pattern.compile("\"stored\":\"([^\"]+)");

    @TempDir
    private Path directory;

    private final String topic = Clients.unique("rooms");
    private final Map<String, DelayLine> lines = new ConcurrentHashMap<>();

    @Test
    void both_sides_keep_what_they_acknowledged_and_no_consumer_skips_a_message() throws Exception {
        try (var hosts = hosts()) {
            var setup = TestCluster.raft()
                    .with(Map.of("zone", "east", "zone@n2", "west"))
                    .on(hosts.addresses())
                    .through((from, to) -> between(hosts, from, to))
                    .startedBy(hosts.entering(Programs.node(), directory));
            hosts.desk().call(() -> {
                try (var cluster = setup.start()) {
                    play(hosts, cluster);
                    return true;
                }
            });
        } finally {
            for (var line : lines.values()) line.close();
        }
    }

    /// The member whose name sorts first dials.
    private String between(Hosts hosts, NodePlan from, NodePlan to) throws IOException {
        if (!to.name().equals("n2")) return to.memberAddress();
        try {
            var host = hosts.host(hosts.addresses().indexOf(from.host()));
            if (!lines.containsKey(from.name()))
                lines.put(from.name(), DelayLine.on(host, new InetSocketAddress(to.host(), to.member()), DISTANCE));
            return Objects.requireNonNull(lines.get(from.name())).address();
        } catch (Exception e) {
            throw new IOException(e);
        }
    }

    private void play(Hosts hosts, TestCluster cluster) throws Exception {
        cluster.createTopic(topic, 1);
        var brokerNames = cluster.plan().brokerNames();
        var eastern = cluster.node("n0").namesrvAddress();
        var reading = new ConsumingApplication.Subscription(
                topic, "readers", MessageSelector.byTag("*"), false, OptionalInt.of(1_000));
        // All clients are of one process, and so in one zone at a time.
        var consumer = hosts.host(0).call(() -> ConsumingApplication.start(eastern, reading));
        try {
            var east = hosts.host(0).call(() -> SendingApplication.start(eastern, topic, SentMessageId.newRun(), PACE));
            Sends.awaitFromEach(east, brokerNames);
            hosts.cutOff(2);
            Sends.awaitMore(east, brokerNames);
            east.stop();
            hosts.host(0).run(east::close);
            TestCluster.await("the consumer to be ahead of the west").until(() -> hasAll(consumer, east));

            recoverWest(cluster);
            var western = cluster.node("n2").namesrvAddress();
            var west = hosts.host(2).call(() -> SendingApplication.start(western, topic, SentMessageId.newRun(), PACE));
            // More than the east has lost, so that the consumer's offsets exist again.
            for (int i = 0; i < 3; i++) Sends.awaitMore(west, brokerNames);
            west.stop();
            hosts.host(2).run(west::close);

            hosts.join(2);
            assertThat(cluster.trijet("status", "--watch", "--exit-when-healthy"))
                    .startsWith("0 ");
            TestCluster.await("the consumer to get what the west acknowledged").until(() -> hasAll(consumer, west));
            hosts.host(2).call(() -> {
                cluster.requireSound(topic, west.acknowledged());
                return true;
            });
            requireKept(cluster, east.acknowledged());
        } finally {
            hosts.host(0).run(consumer::close);
        }
    }

    private static void recoverWest(TestCluster cluster) throws Exception {
        assertThat(cluster.trijet("recover", "--accept-data-loss"))
                .as("an operator who reaches both zones")
                .startsWith("77 ")
                .contains("every broker name has a leader");
        var west = "http://" + cluster.node("n2").httpAddress();
        var inWest = Stream.of(
                "nsenter", "--net=/run/netns/trijet-" + ProcessHandle.current().pid() + "-2");
        var line = Stream.concat(inWest, Programs.line("tools", "recover", "--node-urls", west).stream())
                .toList();

        assertThat(Programs.run(line))
                .startsWith("77 ")
                .contains("MAY BE LOST", "does not answer", "--accept-data-loss");
        var accepting =
                Stream.concat(line.stream(), Stream.of("--accept-data-loss")).toList();
        assertThat(Programs.run(accepting))
                .startsWith("0 ")
                .contains("broker-c was recovered by n2, in generation 1", "behind a partition");
        assertThat(Programs.run(accepting)).startsWith("0 ").contains("broker-c was already recovered");
    }

    private static boolean hasAll(ConsumingApplication consumer, SendingApplication producer) {
        var given =
                consumer.deliveries().stream().flatMap(one -> one.id().stream()).collect(Collectors.toSet());
        return producer.acknowledged().stream().allMatch(one -> given.contains(one.id()));
    }

    /// Each is in the log of a node of the east, or in its `diverged/`.
    private static void requireKept(TestCluster cluster, List<Acknowledged> acknowledged) throws Exception {
        cluster.kill("n0");
        var logged = keysIn(cluster, "--from", "0");
        var keys = acknowledged.stream().map(one -> one.id().toString()).toList();
        var cut = keys.stream().filter(key -> !logged.contains(key)).toList();
        assertThat(cut).hasSizeBetween(100, keys.size() - 100).isSubsetOf(keysIn(cluster, "--diverged"));
    }

    private static Set<String> keysIn(TestCluster cluster, String... part) throws Exception {
        var keys = new HashSet<String>();
        for (var brokerName : List.of("0", "1", "2")) {
            var words = Stream.of("log", "messages", cluster.node("n0").data().toString(), "--group", brokerName);
            STORED.matcher(Programs.run(Programs.line(
                            "server", Stream.concat(words, Stream.of(part)).toArray(String[]::new))))
                    .results()
                    .flatMap(line ->
                            MessageCodec.decodeAll(
                                    MemorySegment.ofArray(Base64.getDecoder().decode(line.group(1))))
                                    .stream())
                    .forEach(message ->
                            message.properties().get(PropertyNames.KEYS).ifPresent(keys::add));
        }
        return keys;
    }

    private static Hosts hosts() throws InterruptedException {
        try {
            return Hosts.create(3);
        } catch (IOException e) {
            return Assumptions.abort("network namespaces need root and iproute2: " + e.getMessage());
        }
    }
}
