// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.protocol.RequestCode;
import io.trijet.replication.ReplicationMode;
import io.trijet.session.call.Method;
import io.trijet.simulation.GreedyEpisode.Arrival;
import io.trijet.simulation.checker.Violation;
import io.trijet.simulation.sample.SampleCalls;
import io.trijet.simulation.sample.SampleFrames;
import io.trijet.world.World;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// Volleys that few seeds draw, each of which must be in the budget.
final class GreedyEpisodeTest {
    private static final RunOptions OPTIONS = RunOptions.of(
                    Optional.of(ReplicationMode.RAFT), Main.FAULT_SECONDS * RunPlan.SECOND)
            .with(Fault.GREEDY_CLIENTS)
            .without(Fault.USERS);

    @Test
    void a_cancelled_health_watch_is_freed() throws IOException {
        assertCounted(
                Obstacle.NONE,
                new Volley(
                        "watches",
                        100,
                        100,
                        true,
                        (crowd, number, isNew) ->
                                crowd.call(Method.WATCH, SampleCalls.of(Method.WATCH, crowd.topic, number), isNew)));
    }

    @Test
    void a_request_that_has_taken_a_lock_is_freed() throws IOException {
        var lock = SampleFrames.of(RequestCode.LOCK_BATCH_MQ).with("unknown", "x".repeat(20_000));

        assertCounted(
                Obstacle.NONE, new Volley("a lock", 1, 1, true, (crowd, _, isNew) -> crowd.send(lock, true, isNew)));
    }

    @Test
    void a_waiting_query_for_progress_counts_its_decoded_topics() throws IOException {
        var query = SampleFrames.of(RequestCode.GET_CONSUME_STATS)
                .with("topicList", String.join(";", Collections.nCopies(4_000, "t")));

        assertCounted(
                Obstacle.BLOCKED_LOOP,
                new Volley("queries", 2, 2, false, (crowd, _, isNew) -> crowd.send(query, false, isNew)));
    }

    @Test
    void a_connection_keeps_no_long_group_name_of_a_throttled_pop() throws IOException {
        var pop = SampleFrames.of(RequestCode.POP_MESSAGE).with("consumerGroup", "x".repeat(20_000));
        var volley = new Volley("a pop", 1, 1, false, (crowd, _, isNew) -> crowd.send(pop, false, isNew));

        assertCounted(new GreedyEpisode(Obstacle.ELECTION, false, 1, Arrival.NEVER, List.of(volley)));
    }

    private static void assertCounted(Obstacle obstacle, Volley volley) throws IOException {
        assertCounted(new GreedyEpisode(obstacle, true, 0, Arrival.NEVER, List.of(volley)));
    }

    private static void assertCounted(GreedyEpisode episode) throws IOException {
        var world = new World(1);
        var violations = new ArrayList<Violation>();
        var cluster = new SimulatedCluster(world, RunPlan.draw(world, OPTIONS), new Situations(), violations::add);
        var site = GreedySite.open(new ScenarioCluster(cluster, violations::add));

        assertThat(GreedyScenario.confirm(episode, site)).isEmpty();
        assertThat(violations).isEmpty();
    }
}
