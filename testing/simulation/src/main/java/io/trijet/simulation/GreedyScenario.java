// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.grpc.wire.ReceiveMessageRequest;
import io.trijet.session.call.Method;
import io.trijet.simulation.GreedyEpisode.Suspicion;
import io.trijet.simulation.census.HeapPart;
import io.trijet.simulation.sample.SampleCalls;
import io.trijet.world.SimulatedDisk;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/// The scenario of `Fault.GREEDY_CLIENTS`: clients of both protocols make the nodes keep as much as they can, and a
/// census compares the growth of each heap with the growth of its budget.
///
/// Buffers and tables grow once and then stay, so growth is a violation only if it recurs whenever the same requests
/// are repeated.
final class GreedyScenario {
    private static final String COUNTED = "what a node retains for clients is in its budget";
    private static final String STEADY = "a node's heap does not grow while its clients only stay connected";
    private static final int EPISODES_PER_OBSTACLE = 3;
    private static final int REPETITIONS = 3;

    private static final int HOARDING_RECEIVES = 32;
    private static final int HOARDING_BATCH = 32;
    private static final int HEARTBEAT_MILLIS = 10_000;
    /// The heartbeats between two censuses. They span two of any periodic task that a client causes.
    private static final int HEARTBEATS_PER_CENSUS = 4;
    private static final int GROWING_CENSUSES = 5;

    private final ScenarioCluster stage;

    GreedyScenario(ScenarioCluster stage) {
        this.stage = stage;
    }

    void run() throws IOException {
        var site = GreedySite.open(stage);
        for (int round = 0; round < EPISODES_PER_OBSTACLE; round++)
            for (var obstacle : Obstacle.values()) {
                judge(GreedyEpisode.varied(obstacle, stage.chance), site);
                judge(GreedyEpisode.ordinary(stage.chance), site);
            }
        judge(GreedyEpisode.flood(stage.chance), site);
        hoard(site);
        stage.cluster.situations().met(Situation.HEAP_MATCHED_BUDGET);
        stage.finish();
    }

    private static void judge(GreedyEpisode episode, GreedySite site) {
        var suspicions = episode.run(site);
        for (var suspect :
                suspicions.stream().map(Suspicion::episode).distinct().toList()) {
            var confirmed = confirm(suspect, site).map(found -> narrow(found, site));
            if (confirmed.isPresent())
                throw new LivenessChecks.Unmet(
                        COUNTED,
                        confirmed.get().episode() + ": " + confirmed.get().what());
        }
    }

    /// Repeats an episode, and returns its last suspicion if every repetition has one.
    static Optional<Suspicion> confirm(GreedyEpisode episode, GreedySite site) {
        Optional<Suspicion> latest = Optional.empty();
        for (int number = 0; number < REPETITIONS; number++) {
            latest = episode.run(site).stream()
                    .filter(each -> each.episode().equals(episode))
                    .findFirst();
            if (latest.isEmpty()) break;
        }
        return latest;
    }

    /// Halves the volleys of a confirmed suspicion for as long as one half is enough to cause it.
    private static Suspicion narrow(Suspicion found, GreedySite site) {
        var volleys = found.episode().volleys();
        int middle = volleys.size() / 2;
        if (middle == 0) return found;
        return confirm(found.episode().only(volleys.subList(0, middle)), site)
                .or(() -> confirm(found.episode().only(volleys.subList(middle, volleys.size())), site))
                .map(half -> narrow(half, site))
                .orElse(found);
    }

    /// Lets a push consumer hold many messages while the followers' disks are full. Its node renews them by itself,
    /// so a queue of such work could grow without any request that the budget might reject.
    private void hoard(GreedySite site) {
        var crowd = site.newCrowd(stage.chance.nextInt(4) > 0, 0);
        site.publish(crowd, HOARDING_RECEIVES * HOARDING_BATCH);
        stayConnected(crowd, 1);
        for (int number = 0; number < HOARDING_RECEIVES; number++) {
            var receive = (ReceiveMessageRequest) SampleCalls.of(Method.RECEIVE_MESSAGE, crowd.topic, number);
            crowd.call(
                    Method.RECEIVE_MESSAGE,
                    receive.toBuilder()
                            .setAutoRenew(true)
                            .setBatchSize(HOARDING_BATCH)
                            .build(),
                    false);
            stage.pass(20);
        }
        var disks =
                site.followers().stream().map(member -> member.machine().disk()).toList();
        site.followers().forEach(member -> member.expectedExits().diskFills());
        disks.forEach(disk -> disk.limitFreeSpace(0));
        site.fillSegment(crowd);
        lastingGrowth(crowd).ifPresent(stage.reporter(STEADY));
        disks.forEach(SimulatedDisk::restoreFreeSpace);
        site.dismiss(crowd);
    }

    /// Describes the latest growth of the crowd's node, unless it stops growing within a few censuses.
    private Optional<String> lastingGrowth(GreedyCrowd crowd) {
        Optional<String> growth = Optional.empty();
        var latest = stayConnected(crowd, HEARTBEATS_PER_CENSUS);
        for (int number = 0; number < GROWING_CENSUSES; number++) {
            var earlier = latest;
            latest = stayConnected(crowd, HEARTBEATS_PER_CENSUS);
            growth = latest.growthSince(earlier, List.of(HeapPart.SERVING), 0);
            if (growth.isEmpty()) break;
        }
        return growth;
    }

    /// Sends heartbeats at their usual interval, and then takes a census of the crowd's node.
    private NodeMemory stayConnected(GreedyCrowd crowd, int heartbeatCount) {
        for (int number = 0; number < heartbeatCount; number++) {
            crowd.call(Method.HEARTBEAT, SampleCalls.of(Method.HEARTBEAT, crowd.topic, number), false);
            stage.pass(HEARTBEAT_MILLIS);
        }
        return crowd.census().getFirst();
    }
}
