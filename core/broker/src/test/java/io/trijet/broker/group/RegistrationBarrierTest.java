// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.group;

import static io.trijet.broker.ConsumerWorld.MILLI;
import static io.trijet.broker.ConsumerWorld.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.broker.ClientLine;
import io.trijet.broker.ConsumerWorld;
import io.trijet.cluster.config.NodeConfig;
import io.trijet.environment.MemoryBudget;
import io.trijet.environment.MemoryHolder;
import io.trijet.environment.MemoryShare;
import io.trijet.protocol.PullSysFlag;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.Response;
import io.trijet.replication.ReplicationMode;
import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Pulls on a restarted follower that does not receive the other nodes' registrations.
final class RegistrationBarrierTest {
    private final ConsumerWorld world = ConsumerWorld.of(ReplicationMode.RAFT, 3);
    private final ConsumerWorld.Node follower = world.node(world.node(0).leads() ? 1 : 0);
    private final ClientLine line = world.connect();

    @BeforeEach
    void restart_the_follower() {
        world.createTopic("orders", 1);
        world.heartbeat(world.leader(), world.connect(), "client", "billing", "orders", "*");
        world.settle();
        follower.kill();
        follower.machine.heap(32 << 20);
        world.network.drop(NodeConfig.CLIENTS_CHANNEL);
        follower.start();
        world.settle();
    }

    private MemoryBudget memory() {
        return follower.broker().parts().environment().memory();
    }

    /// Posts pulls without long polling, so only the missing registrations can delay them.
    private List<Integer> pull(int count, String tag, MemorySegment body) {
        var fields = ConsumerWorld.pull("billing", "orders", 0, 0, PullSysFlag.SUBSCRIPTION, 0, tag, 1);
        var pulls = IntStream.range(0, count)
                .mapToObj(_ -> world.post(follower, line, RequestCode.PULL_MESSAGE, fields, body))
                .toList();
        world.world.runFor(100 * MILLI);
        return pulls;
    }

    private long waitingCount(List<Integer> pulls) {
        return pulls.stream().filter(pull -> line.answer(pull).isEmpty()).count();
    }

    /// Asserts that some pulls wait, that they fit in the share, and that they end without leaving a charge.
    private void assertWithinBudget(List<Integer> pulls, long bytesOfEach) {
        assertThat(waitingCount(pulls) * bytesOfEach)
                .isPositive()
                .isLessThanOrEqualTo(memory().limitBytes(MemoryShare.POLLS))
                .isLessThanOrEqualTo(memory().usedBytes(MemoryShare.POLLS));

        world.world.runFor(5 * SECOND);

        assertThat(waitingCount(pulls)).isZero();
        assertThat(memory().usedBytes(MemoryShare.POLLS)).isZero();
    }

    @Test
    void pulls_with_large_filters_wait_only_within_the_memory_budget() {
        assertWithinBudget(pull(300, "t".repeat(60_000), Response.NO_BODY), 120_000);
    }

    @Test
    void pulls_with_a_body_wait_only_within_the_memory_budget() {
        assertWithinBudget(pull(40, "*", MemorySegment.ofArray(new byte[1 << 20])), 1 << 20);
    }

    @Test
    void waiting_pulls_are_answered_when_a_shutdown_begins() {
        var pulls = pull(3, "*", Response.NO_BODY);
        assertThat(waitingCount(pulls)).isEqualTo(3);

        follower.lane().post(() -> follower.broker().drain(() -> {}));
        world.world.runFor(100 * MILLI);

        assertThat(waitingCount(pulls)).isZero();
    }

    @Test
    void an_ordinary_pull_waits_although_the_share_is_full() {
        memory().open(MemoryHolder.RECEIVES).set(memory().limitBytes(MemoryShare.POLLS));

        assertThat(waitingCount(pull(1, "*", Response.NO_BODY))).isOne();
    }
}
