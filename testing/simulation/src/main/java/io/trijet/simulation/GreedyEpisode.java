// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/// One visit of greedy clients to a node: while an obstacle makes requests wait, they send volleys on a new topic, and
/// later they leave. A census follows each volley that waits, the end of the obstacle, and their departure.
///
/// `quota` limits the topic's messages per second in both directions, unless it is 0.
record GreedyEpisode(Obstacle obstacle, boolean isAtLeader, int quota, Arrival arrival, List<Volley> volleys) {
    private static final int VOLLEY_COUNT = 28;
    private static final List<Integer> QUOTAS = List.of(0, 0, 0, 1, 1, 50);
    /// Delays the responses to half of an ordinary volley.
    private static final int ORDINARY_QUOTA = Volley.ORDINARY_COUNT / 2;

    /// The time for a volley to reach the leader and for the responses to return.
    private static final int ROUND_TRIP_MILLIS = 4;
    /// Longer than all volleys take.
    private static final int OBSTACLE_MILLIS = 200;
    /// Longer than the pauses between a node's own retries, during which it keeps even a cancelled call.
    private static final int PATIENT_MILLIS = 60;
    /// Longer than the volleys' polls, and than a quota delays a response.
    private static final int ENDED_MILLIS = 1_600;
    /// Longer than a node takes to forget a client.
    private static final int LEFT_MILLIS = 1_100;

    /// What a leader keeps of a forwarded request until its next sweep, which is within half a second.
    private static final int FORWARDED_BYTES = 320;

    private static final int ARRIVAL_COUNT = 160;

    /// When the topic gets messages other than the volleys' own.
    enum Arrival {
        /// Before the obstacle, so that pops wait for their commit.
        BEFORE,
        /// After the obstacle, for the polls that still wait.
        LATER,
        NEVER
    }

    /// Growth that the charges do not explain. `episode` has only the volleys that can have caused it.
    record Suspicion(GreedyEpisode episode, String what) {}

    /// Draws an episode with one kind of request and no obstacle. Nothing large is charged meanwhile, so the census
    /// sees even a small leak per request.
    static GreedyEpisode ordinary(RandomGenerator chance) {
        return new GreedyEpisode(
                Obstacle.NONE,
                chance.nextBoolean(),
                chance.nextInt(3) == 0 ? 0 : ORDINARY_QUOTA,
                Arrival.LATER,
                List.of(Volley.ordinary(chance)));
    }

    /// Draws an episode with so many sends in flight that the nodes' limits for their number apply.
    static GreedyEpisode flood(RandomGenerator chance) {
        return new GreedyEpisode(
                Obstacle.NONE, chance.nextInt(4) == 0, 0, Arrival.NEVER, List.of(Volley.flood(chance)));
    }

    /// Draws an episode with many kinds of requests, most of them large.
    static GreedyEpisode varied(Obstacle obstacle, RandomGenerator chance) {
        return new GreedyEpisode(
                obstacle,
                obstacle.isAtLeader(chance.nextBoolean()),
                QUOTAS.get(chance.nextInt(QUOTAS.size())),
                Arrival.values()[chance.nextInt(Arrival.values().length)],
                Stream.generate(() -> Volley.varied(chance)).limit(VOLLEY_COUNT).toList());
    }

    GreedyEpisode only(List<Volley> some) {
        return new GreedyEpisode(obstacle, isAtLeader, quota, arrival, some);
    }

    List<Suspicion> run(GreedySite site) {
        var crowd = site.newCrowd(isAtLeader, quota);
        if (arrival == Arrival.BEFORE) {
            site.publish(crowd, ARRIVAL_COUNT);
            site.stage.pass(PATIENT_MILLIS);
        }
        var suspicions = new ArrayList<Suspicion>();
        var first = crowd.census();
        obstacle.raise(site.stage, crowd.node, OBSTACLE_MILLIS);
        var latest = obstacle == Obstacle.ELECTION ? crowd.census() : first;
        long leaderBytes = 0;
        for (var volley : volleys) {
            leaderBytes += (long) FORWARDED_BYTES * volley.count();
            if (!leavesSomething(volley, crowd, site.stage)) continue;
            var before = latest;
            latest = crowd.census();
            only(List.of(volley))
                    .compare("while they wait", before, latest, leaderBytes)
                    .ifPresent(suspicions::add);
            leaderBytes = 0;
        }
        Obstacle.remove(site.stage);
        if (arrival == Arrival.LATER) site.publish(crowd, ARRIVAL_COUNT);
        site.stage.pass(ENDED_MILLIS);
        compare("after the obstacle", first, crowd.census(), 0).ifPresent(suspicions::add);
        site.dismiss(crowd);
        site.stage.pass(LEFT_MILLIS);
        compare("after the clients have left", first, crowd.census(), 0).ifPresent(suspicions::add);
        return suspicions;
    }

    /// Sends a volley, and returns false if all of its requests were answered at once.
    private boolean leavesSomething(Volley volley, GreedyCrowd crowd, ScenarioCluster stage) {
        int earlierCount = crowd.unansweredCount();
        volley.send(crowd);
        stage.pass(ROUND_TRIP_MILLIS);
        if (volley.isOneWay()) crowd.cancelVolley();
        else if (crowd.unansweredCount() <= earlierCount) return false;
        stage.pass(volleys.size() == 1 ? PATIENT_MILLIS : ROUND_TRIP_MILLIS / 2);
        return true;
    }

    /// Compares two results of `GreedyCrowd.census`. A leader that the crowd's node forwards to may grow by
    /// `leaderBytes`.
    private Optional<Suspicion> compare(
            String when, List<NodeMemory> before, List<NodeMemory> after, long leaderBytes) {
        var growth = after.getFirst().unchargedSince(before.getFirst(), 0);
        if (growth.isEmpty() && before.size() > 1 && after.size() > 1)
            growth = after.getLast().unchargedSince(before.getLast(), leaderBytes);
        return growth.map(what -> new Suspicion(this, when + ", " + what));
    }

    @Override
    public String toString() {
        return (volleys.size() == 1 ? volleys.getFirst().name() : volleys.size() + " volleys")
                + (isAtLeader ? " at the leader" : " at a follower") + " with obstacle " + obstacle
                + (quota > 0 ? " and a quota of " + quota + "/s" : "");
    }
}
