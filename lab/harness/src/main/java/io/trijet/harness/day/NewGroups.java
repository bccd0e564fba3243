// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.day;

import static io.trijet.harness.ledger.ClientLibrary.GRPC;
import static io.trijet.harness.ledger.ClientLibrary.JAVA_4;
import static io.trijet.harness.ledger.ClientLibrary.JAVA_5;

import io.trijet.harness.application.ApplicationFleet;
import io.trijet.harness.application.RoleResources;
import io.trijet.harness.cluster.ClusterException;
import io.trijet.harness.ledger.ClientKind;
import io.trijet.harness.ledger.ClientRole;
import io.trijet.harness.ledger.LedgerEntry;
import io.trijet.harness.promise.RunTimeline;
import io.trijet.harness.trial.Trial;
import io.trijet.tools.exit.Failure;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.stream.Collectors;

/// Carries out the events in which consumer groups first subscribe to a topic that retention has shortened. Each event
/// has its own topic and groups. Single-threaded.
///
/// The ledger has only the topic's messages from after the subscription. So the groups are owed all of those, and an
/// older message that reaches a listener is a violation.
final class NewGroups {
    /// Long enough for a rebalance, and shorter than a remoting consumer's wait for its first commit.
    private static final Duration SUBSCRIBES_WITHIN = Duration.ofSeconds(4);
    /// Long enough for a message in each queue.
    private static final Duration ABSENCE = Duration.ofSeconds(2);

    private static final Duration SEND_PAUSE = Duration.ofMillis(200);
    private static final Duration CONSUMED_WITHIN = Duration.ofSeconds(40);
    /// The idle topic to which groups subscribe before a deployment adds another.
    private static final String EARLIER_TOPIC = "earlier";

    private final Trial trial;
    private final ApplicationFleet fleet;
    /// The groups of each event that is still to come.
    private final Queue<List<ClientRole>> coming = new ArrayDeque<>();

    /// Plans the topics and groups of these events, which must then be played in this order.
    NewGroups(Trial trial, ApplicationFleet fleet, List<DayEvent> events) {
        this.trial = trial;
        this.fleet = fleet;
        for (var event : events) {
            var topic = "aged-" + (coming.size() + 1);
            if (event == DayEvent.NEW_GROUP) coming.add(allKinds(topic));
            if (event == DayEvent.ADD_TOPIC) coming.add(withEarlierTopic(topic));
        }
    }

    private static List<ClientRole> pulling(String topic) {
        var roles = new ArrayList<ClientRole>();
        for (var library : List.of(JAVA_4, JAVA_5))
            for (var kind : List.of(ClientKind.PUSH, ClientKind.LITE_PULL))
                roles.add(ClientRole.consumer(library, kind, topic));
        return roles;
    }

    private static List<ClientRole> allKinds(String topic) {
        var roles = pulling(topic);
        roles.add(ClientRole.consumer(JAVA_5, ClientKind.POP, topic));
        roles.add(ClientRole.consumer(GRPC, ClientKind.PUSH, topic));
        roles.add(ClientRole.consumer(GRPC, ClientKind.SIMPLE, topic));
        return roles;
    }

    private static List<ClientRole> withEarlierTopic(String topic) {
        return pulling(topic).stream()
                .map(role -> role.subscribedTo(List.of(EARLIER_TOPIC, topic)))
                .toList();
    }

    /// Creates the topics and groups, and gives each queue a first message. Call it before the logs are aged.
    void prepare(RoleResources resources) throws Failure, IOException, InterruptedException {
        for (var groups : coming) {
            resources.create(groups, DayWorkload.QUEUES);
            AgedLogs.sendToEachQueue(trial, groups.getFirst().topic());
        }
    }

    /// Starts new groups, stops them cleanly before their first commit, and starts them again after some messages.
    void startAndRestart() throws ClusterException, IOException, InterruptedException {
        var groups = next();
        fleet.start(groups);
        trial.hold(SUBSCRIBES_WITHIN);
        fleet.stop(groups::contains);
        // A POP consumer abandons what it gets meanwhile. A version 5 consumer goes on until its long polls end.
        fleet.awaitStopped(
                groups.stream().filter(role -> role.library() != GRPC).toList());
        long fromMicros = LedgerEntry.nowMicros();
        produce(groups);
        fleet.start(groups);
        finish(groups, fromMicros);
    }

    /// Adds a topic to running groups, one process at a time. Until the last one has it, nobody consumes its share of
    /// the topic's queues.
    void addTopic() throws ClusterException, IOException, InterruptedException {
        var groups = next();
        fleet.start(groups.stream()
                .map(role -> role.subscribedTo(List.of(EARLIER_TOPIC)))
                .toList());
        fleet.replace(groups, 0);
        trial.hold(SUBSCRIBES_WITHIN);
        fleet.awaitStopped(groups);
        long fromMicros = LedgerEntry.nowMicros();
        produce(groups);
        for (int instance = 1; instance < fleet.consumers(JAVA_5).size(); instance++) {
            fleet.replace(groups, instance);
            fleet.awaitStopped(groups);
        }
        finish(groups, fromMicros);
    }

    /// Returns the next event's groups, once their topic has messages that they must skip.
    private List<ClientRole> next() throws ClusterException, InterruptedException {
        var groups = coming.remove();
        AgedLogs.sendToEachQueue(trial, groups.getFirst().topic());
        return groups;
    }

    private void produce(List<ClientRole> groups) throws ClusterException, IOException, InterruptedException {
        var producer = ClientRole.producer(
                JAVA_5, ClientKind.PRODUCER, groups.getFirst().topic(), 1, SEND_PAUSE);
        fleet.start(List.of(producer));
        trial.hold(ABSENCE);
        fleet.stop(producer::equals);
    }

    /// Excuses the time without consumers, waits until the groups have caught up, and stops them.
    private void finish(List<ClientRole> groups, long fromMicros)
            throws ClusterException, IOException, InterruptedException {
        var names = groups.stream().map(ClientRole::name).collect(Collectors.toSet());
        fleet.timeline().add(new RunTimeline.Absence(names, fromMicros, LedgerEntry.nowMicros()));
        fleet.awaitConsumed(groups.getFirst().topic()::equals, CONSUMED_WITHIN);
        fleet.stop(groups::contains);
    }
}
