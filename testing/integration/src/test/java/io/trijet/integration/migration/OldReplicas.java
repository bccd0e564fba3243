// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.migration;

import io.trijet.api.remoting.CallerIdentity;
import io.trijet.environment.Address;
import io.trijet.harness.peer.RocketMqMode;
import io.trijet.integration.cluster.TestCluster;
import io.trijet.protocol.Fields;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.json.Json;
import io.trijet.protocol.json.JsonObject;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.awaitility.core.ConditionFactory;

/// An `OldCluster` whose broker name has three replicas, with a master that DLedger or a controller elects.
final class OldReplicas implements AutoCloseable {
    private static final List<Integer> NUMBERS = List.of(0, 1, 2);
    private static final int CONTROLLER_PORT = 4;
    private static final int FIRST_RAFT_PORT = 6;

    private final RocketMqMode mode;
    private final OldCluster cluster;
    private final Set<Integer> running = new TreeSet<>();

    /// Starts no process yet. `settings` are further settings of each broker.
    OldReplicas(RocketMqMode mode, Map<String, String> settings) throws Exception {
        this.mode = mode;
        cluster = new OldCluster(new OldCluster.Options(OldVersion.V5, 1, settings));
    }

    /// Starts all processes, and waits for a master.
    OldCluster start() throws Exception {
        cluster.startNameServer(0, mode == RocketMqMode.CONTROLLER ? controllerSettings() : Map.of());
        cluster.awaitBrokers(List.of());
        for (int number : NUMBERS) start(number);
        cluster.awaitBrokers(List.of(OldCluster.BROKER));
        return cluster;
    }

    void start(int number) throws Exception {
        cluster.startBroker(name(number), number, brokerSettings(number));
        running.add(number);
    }

    private Map<String, String> controllerSettings() {
        return Map.of(
                "enableControllerInNamesrv", "true",
                "controllerDLegerGroup", "controller",
                "controllerDLegerPeers", "n0-" + cluster.address(CONTROLLER_PORT),
                "controllerDLegerSelfId", "n0",
                "mappedFileSize", Integer.toString(16 << 20));
    }

    private Map<String, String> brokerSettings(int number) {
        if (mode == RocketMqMode.CONTROLLER)
            return Map.of(
                    "enableControllerMode", "true",
                    "controllerAddr", cluster.address(CONTROLLER_PORT).toString(),
                    "brokerId", "-1",
                    "brokerRole", "SLAVE",
                    "allAckInSyncStateSet", "true");
        var peers = NUMBERS.stream()
                .map(peer -> name(peer) + "-" + cluster.address(FIRST_RAFT_PORT + peer))
                .collect(Collectors.joining(";"));
        return Map.of(
                "enableDLegerCommitLog",
                "true",
                "dLegerGroup",
                OldCluster.BROKER,
                "dLegerSelfId",
                name(number),
                "dLegerPeers",
                peers);
    }

    private static String name(int number) {
        return "n" + number;
    }

    /// Waits until RocketMQ itself can lose its master: every slave is electable and has the master's topics.
    void awaitSynchronized() {
        await("the slaves to catch up").until(() -> {
            var master = cluster.broker(master());
            var topics = topics(master);
            for (int number : running) if (!topics(cluster.broker(number)).containsAll(topics)) return false;
            return mode == RocketMqMode.DLEDGER
                    || ask(master, RequestCode.GET_BROKER_HA_STATUS).number("inSyncSlaveNums", 0) == running.size() - 1;
        });
    }

    /// Kills the master with SIGKILL, waits for its successor, and returns the number of the killed replica.
    int killMaster() throws InterruptedException {
        int killed = awaitMaster();
        cluster.kill(name(killed));
        running.remove(killed);
        awaitMaster();
        return killed;
    }

    /// Stops the slaves and then the master, as the manual says.
    void shutDown() throws InterruptedException {
        int master = awaitMaster();
        for (int number : running) if (number != master) cluster.stop(name(number));
        cluster.stop(name(master));
        running.clear();
    }

    private int awaitMaster() {
        return await("a master").until(this::master, running::contains);
    }

    private int master() throws Exception {
        var address = cluster.admin().leaders().get(OldCluster.BROKER);
        return NUMBERS.stream()
                .filter(number -> cluster.broker(number).equals(address))
                .findFirst()
                .orElseThrow();
    }

    private static ConditionFactory await(String what) {
        return TestCluster.await(what)
                .atMost(OldCluster.STARTS_WITHIN)
                .pollInterval(Duration.ofMillis(500))
                .ignoreExceptions();
    }

    private static Set<String> topics(Address broker) throws IOException {
        return ask(broker, RequestCode.GET_ALL_TOPIC_CONFIG).object("topicConfigTable").orElseThrow().members().stream()
                .map(member -> JsonObject.asText("a topic", member.key()))
                .collect(Collectors.toSet());
    }

    private static JsonObject ask(Address broker, int code) throws IOException {
        var response = OldCluster.ask(broker, CallerIdentity.ANONYMOUS, code, Fields.NONE);
        return JsonObject.asObject("a response", Json.read(response.body()));
    }

    @Override
    public void close() {
        cluster.close();
    }
}
