// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.log;

import static io.trijet.broker.ConsumerWorld.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.broker.ConsumerWorld;
import io.trijet.broker.timer.SmallLog;
import io.trijet.protocol.Frame;
import io.trijet.protocol.RequestCode;
import io.trijet.replication.ReplicationMetric;
import io.trijet.replication.ReplicationMode;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A follower gives up a corrupt range because another follower has deleted it, before it hears from the leader.
final class AbandonedRepairTest {
    private final ConsumerWorld world =
            ConsumerWorld.configured(ReplicationMode.RAFT, 3, SmallLog.keeping(Duration.ofHours(1), 2 << 20));

    @Test
    void a_replica_that_abandons_a_repair_fetches_the_retries_that_were_kept_meanwhile() {
        assertKeptMeanwhile("%RETRY%g");
    }

    @Test
    void a_replica_that_abandons_a_repair_fetches_a_topic_whose_retention_was_raised_meanwhile() {
        world.createTopic("kept", 1);

        assertKeptMeanwhile("kept");
    }

    private void assertKeptMeanwhile(String topic) {
        var followers = IntStream.range(0, 3)
                .mapToObj(world::node)
                .filter(node -> !node.leads())
                .toList();
        var damaged = followers.getFirst();
        world.send("T", 0, "the oldest message");
        world.send(topic, 0, "owed");
        fill(18);
        world.network.isolate(damaged.config.self());
        damaged.rot("the oldest message");
        pull(damaged, "T");
        world.createTopic("kept", 1, "+reserve.time=720");
        fill(7);

        damaged.kill();
        damaged.start();
        world.network.heal(damaged.config.self(), followers.getLast().config.self());
        world.world.runFor(90 * SECOND);
        assertThat(damaged.machine.meter().count(ReplicationMetric.RANGES_GIVEN_UP))
                .isOne();
        world.network.healAll();
        world.world.runFor(30 * SECOND);

        assertThat(ConsumerWorld.bodies(pull(world.leader(), topic))).containsExactly("owed");
        assertThat(damaged.broker().view().shards().getFirst().queues())
                .isEqualTo(world.leader().broker().view().shards().getFirst().queues());
    }

    @ParameterizedTest
    @CsvSource({"%RETRY%g, false", "%RETRY%g, true", "kept, false", "kept, true"})
    void a_replica_that_abandons_a_repair_gets_kept_messages_and_votes_while_the_leader_is_dead(
            String topic, boolean knowsRetention) {
        world.createTopic("kept", 1);
        if (knowsRetention) world.createTopic("kept", 1, "+reserve.time=720");
        var followers = IntStream.range(0, 3)
                .mapToObj(world::node)
                .filter(node -> !node.leads())
                .toList();
        var damaged = followers.getFirst();
        world.send("T", 0, "the oldest message");
        world.send(topic, 0, "owed");
        fill(18);
        world.network.isolate(damaged.config.self());
        damaged.rot("the oldest message");
        pull(damaged, "T");
        world.createTopic("kept", 1, "+reserve.time=720");
        fill(7);

        world.leader().kill();
        damaged.kill();
        damaged.start();
        world.network.healAll();
        world.world.runFor(180 * SECOND);

        assertThat(damaged.machine.meter().count(ReplicationMetric.RANGES_GIVEN_UP))
                .isOne();
        assertThat(followers.stream().anyMatch(node -> node.leads()))
                .as("a leader")
                .isTrue();
        assertThat(damaged.machine.meter().count(ReplicationMetric.RESEEDED)).isZero();
        followers.getLast().kill();
        assertThat(ConsumerWorld.bodies(pull(damaged, topic))).containsExactly("owed");
    }

    @Test
    void a_replica_abandons_a_corrupt_range_while_its_last_peer_is_down() {
        var damaged = world.node(world.node(0).leads() ? 1 : 0);
        world.send("T", 0, "the oldest message");
        fill(18);
        world.network.isolate(damaged.config.self());
        damaged.rot("the oldest message");
        pull(damaged, "T");
        fill(7);

        world.node(2).kill();
        world.network.healAll();
        world.world.runFor(180 * SECOND);

        assertThat(damaged.machine.meter().count(ReplicationMetric.RANGES_GIVEN_UP))
                .isOne();
        assertThat(world.node(0).leads() || world.node(1).leads())
                .as("a leader")
                .isTrue();
    }

    @Test
    void a_replica_does_not_abandon_a_corrupt_range_while_its_disk_is_full() {
        var damaged = world.node(world.node(0).leads() ? 1 : 0);
        world.send("T", 0, "the oldest message");
        fill(18);
        world.network.isolate(damaged.config.self());
        damaged.rot("the oldest message");
        pull(damaged, "T");
        fill(7);

        world.leader().kill();
        damaged.kill();
        damaged.start();
        damaged.machine.disk().limitFreeSpace(0);
        world.network.healAll();
        world.world.runFor(180 * SECOND);
        assertThat(damaged.machine.meter().count(ReplicationMetric.RANGES_GIVEN_UP))
                .isZero();

        damaged.machine.disk().restoreFreeSpace();
        world.world.runFor(30 * SECOND);
        assertThat(damaged.machine.meter().count(ReplicationMetric.RANGES_GIVEN_UP))
                .isOne();
    }

    private void fill(int count) {
        for (int i = 0; i < count; i++) world.send("T", 0, "x".repeat(100_000));
        world.world.runFor(10 * SECOND);
    }

    private Frame pull(ConsumerWorld.Node node, String topic) {
        var pull = ConsumerWorld.pull("g", topic, 0, 0, 4, 0, "*", 0);
        return world.ask(node, world.connect(), RequestCode.PULL_MESSAGE, pull);
    }
}
