// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import io.trijet.environment.NodeId;
import io.trijet.replication.ReplicationMode;
import io.trijet.simulation.checker.MirrorHistory;
import io.trijet.simulation.checker.QueueId;
import io.trijet.simulation.checker.Violation;
import io.trijet.world.World;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Cases that few seeds with a mirror reach. The topic has two queues at the source, and one at the destination.
@Tag("long")
final class MirroredQueuesTest {
    private final RunPlan plan;
    private final MirroredSite source;
    private final MirroredSite destination;
    private final SimulatedMirror mirror;

    MirroredQueuesTest() throws IOException {
        var world = new World(1);
        var options = RunOptions.of(Optional.of(ReplicationMode.RAFT), 0).with(Fault.MIRROR);
        plan = RunPlan.draw(world, options).withoutFaults(1, 1);
        var cluster = new SimulatedCluster(world, plan, new Situations(), MirroredQueuesTest::violated);
        source = new MirroredSite("A", cluster, List.of());
        destination = new MirroredSite("B", cluster.another('s', "second", plan), List.of());
        mirror = new SimulatedMirror(
                new NodeId("mirror"), source, destination, new MirrorHistory(), MirroredQueuesTest::violated);
        mirror.repair();
        source.form();
        destination.form();
        source.create(2, Stream.empty());
        destination.create(1, Stream.empty());
    }

    private static void violated(Violation violation) {
        fail(violation.toString());
    }

    private static QueueId queue(int id) {
        return new QueueId(SimulatedCluster.SHARD, MirroredSite.TOPIC, id);
    }

    private void send(int queueId, String id, long bytes) {
        var draft = new SendProtocol.Draft(id, new byte[Math.toIntExact(bytes)]);
        var ask = SendProtocol.request(new SendProtocol.Load(queue(queueId), List.of(draft)), 2, 0);
        var successes = new ArrayList<Boolean>();
        source.request(SimulatedCluster.SHARD, ask, response -> successes.add(MirroredSite.isSuccess(response)));
        source.await("the send is acknowledged", () -> successes.contains(true));
    }

    private void mirrorOnce() {
        mirror.runOnce();
        source.await("the mirror copies everything", mirror::isStopped);
    }

    @Test
    void a_batch_that_is_too_large_for_the_destination_is_split() {
        for (var id : List.of("a", "b", "c")) send(0, id, plan.segmentBytes() / 2);
        mirrorOnce();
        assertThat(destination.read(queue(0))).map(MirroredProducer::id).containsExactly("a", "b", "c");
    }

    @Test
    void a_restarted_mirror_keeps_its_pairs_after_the_destination_has_grown() {
        send(1, "a", 10);
        mirrorOnce();
        destination.grow();
        destination.await(
                "the route has the new queue", () -> destination.queues().size() == 2);
        send(1, "b", 10);
        mirrorOnce();
        assertThat(destination.read(queue(0))).map(MirroredProducer::id).containsExactly("a", "b");
        assertThat(destination.read(queue(1))).isEmpty();
    }
}
