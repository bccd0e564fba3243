// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.log;

import static io.trijet.broker.ConsumerWorld.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.broker.ConsumerWorld;
import io.trijet.dispatch.route.RequestRouter;
import io.trijet.environment.Address;
import io.trijet.environment.Connection;
import io.trijet.environment.Lane;
import io.trijet.protocol.HeapBytes;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.Response;
import io.trijet.replication.ReplicationMetric;
import io.trijet.replication.ReplicationMode;
import java.lang.foreign.MemorySegment;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// A pull's response waits for a slow consumer, as a view of the log's file, while the master is replaced.
final class QueuedResponseTest {
    private static final String BODY = "x".repeat(100_000);

    private final ConsumerWorld world = ConsumerWorld.of(ReplicationMode.ASYNC, 2);
    private final ConsumerWorld.Node former = world.leader();

    @BeforeEach
    void createTopics() {
        world.createTopic("public", 1);
        world.createTopic("private", 1);
        world.heartbeat(former, world.connect(), "c", "g", "public", "*");
        world.world.runFor(5 * SECOND);
    }

    @Test
    void a_response_below_the_truncation_point_does_not_delay_it() {
        world.send("public", 0, BODY);
        var slow = pull(new SlowConsumer());
        sendUnreplicated();
        failOver();

        assertRejoined();
        assertThat(postponedCount()).isZero();
        slow.assertUnchanged();
    }

    @Test
    void a_truncation_waits_until_every_response_with_its_bytes_is_sent() {
        sendUnreplicated();
        var consumers = List.of(pull(new SlowConsumer()), pull(new SlowConsumer()));
        failOver();

        for (var slow : consumers) {
            world.world.runFor(30 * SECOND);
            slow.assertUnchanged();
            slow.whenDone.run();
        }
        assertThat(postponedCount()).isPositive();
        assertRejoined();
    }

    @Test
    void later_pulls_do_not_prolong_the_wait() {
        sendUnreplicated();
        var first = pull(new SlowConsumer());
        failOver();
        var later = pull(new SlowConsumer());
        first.whenDone.run();

        assertRejoined();
        later.assertUnchanged();
    }

    @Test
    void a_response_that_fails_and_closes_its_connection_does_not_delay_a_truncation() {
        sendUnreplicated();
        var broken = new SlowConsumer();
        broken.fails = true;
        former.lane().whenRequestFailed(fault -> assertThat(fault).hasMessage("no buffer"));
        assertThat(pull(broken).isClosed).isTrue();
        failOver();

        assertRejoined();
    }

    private void sendUnreplicated() {
        world.network.isolate(former.config.self());
        world.send("public", 0, BODY);
    }

    private SlowConsumer pull(SlowConsumer slow) {
        var pull = RequestRouter.requestFrame(
                RequestCode.PULL_MESSAGE, ConsumerWorld.pull("g", "public", 0, 0), Response.NO_BODY);
        former.broker().handle(pull, slow);
        world.world.runFor(SECOND);
        slow.assertUnchanged();
        return slow;
    }

    private void failOver() {
        world.world.runFor(5 * SECOND);
        world.node(1).broker().promote(ConsumerWorld.SHARD, true, _ -> {});
        world.world.runFor(10 * SECOND);
        world.network.healAll();
        world.world.runFor(5 * SECOND);
        world.send("private", 0, "secret");
        world.world.runFor(SECOND);
    }

    private long postponedCount() {
        return former.machine.meter().count(ReplicationMetric.CUTS_PUT_OFF);
    }

    private void assertRejoined() {
        world.world.runFor(5 * SECOND);
        assertThat(former.machine.meter().count(ReplicationMetric.CUT_MESSAGES)).isOne();
        var line = world.connect();
        world.heartbeat(former, line, "d", "h", "private", "*");
        var answer = world.ask(former, line, RequestCode.PULL_MESSAGE, ConsumerWorld.pull("h", "private", 0, 0));
        assertThat(ConsumerWorld.bodies(answer)).containsExactly("secret");
    }

    private static final class SlowConsumer implements Connection {
        List<MemorySegment> queued = List.of();
        Runnable whenDone = () -> {};
        boolean fails;
        boolean isClosed;

        void assertUnchanged() {
            assertThat(HeapBytes.text(HeapBytes.concat(queued)).contains(BODY))
                    .as("has the pulled body")
                    .isTrue();
        }

        @Override
        public Address remote() {
            return new Address("10.0.1.1", 1);
        }

        @Override
        public void push(MemorySegment bytes) {
            queued = List.of(HeapBytes.copyOf(bytes));
        }

        @Override
        public void push(MemorySegment head, List<MemorySegment> body, Runnable whenDone) {
            queued = body;
            this.whenDone = whenDone;
            if (fails) throw new IllegalStateException("no buffer");
        }

        @Override
        public void close(String why) {
            isClosed = true;
        }

        @Override
        public void onClosed(Lane lane, Runnable whenClosed) {}
    }
}
