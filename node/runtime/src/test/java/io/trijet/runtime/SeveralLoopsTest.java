// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.environment.MemoryBudget;
import io.trijet.environment.Network.Receiver;
import io.trijet.environment.NodeId;
import io.trijet.runtime.metrics.CountingMeter;
import io.trijet.runtime.metrics.ServerMetric;
import java.lang.foreign.MemorySegment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// What passes between the event loops of one node.
final class SeveralLoopsTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private final SystemClock clock = new SystemClock();
    private final List<Throwable> failures = new CopyOnWriteArrayList<>();
    private final EventLoops loops = new EventLoops(3, clock, 10, failures::add);
    private final EventLoopLane network = loops.laneBesideNetwork("node");
    private final EventLoopLane a = loops.lane("a");
    private final EventLoopLane b = loops.lane("b");
    private final List<String> events = new CopyOnWriteArrayList<>();
    private final Semaphore gate = new Semaphore(0);

    @AfterEach
    void close() {
        gate.release();
        loops.close();
        assertThat(failures).isEmpty();
    }

    private static void awaitTasks(EventLoopLane lane) throws Exception {
        var done = new CompletableFuture<Boolean>();
        lane.post(() -> done.complete(true));
        done.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
    }

    @Test
    void the_network_loop_is_the_last_to_be_assigned_to_lanes() {
        assertThat(network.loop())
                .isSameAs(loops.first())
                .isSameAs(loops.lane("c").loop());
        assertThat(Stream.of(network, a, b).map(EventLoopLane::loop)).doesNotHaveDuplicates();
    }

    @Test
    void another_loop_gets_the_tasks_of_a_pass_in_order_and_only_when_the_pass_is_over() throws Exception {
        var posted = new CompletableFuture<Boolean>();
        var arrived = new CompletableFuture<Boolean>();
        a.post(() -> {
            b.post(() -> events.add("posted"));
            b.offer(() -> events.add("offered"));
            b.post(() -> arrived.complete(true));
            a.defer(() -> events.add("deferred"));
            posted.complete(true);
            gate.acquireUninterruptibly();
        });
        posted.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
        awaitTasks(b);
        gate.release();
        arrived.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);

        assertThat(events).containsExactly("deferred", "posted", "offered");
    }

    @Test
    void a_task_for_a_loop_that_has_ended_does_not_fail_its_sender() throws Exception {
        b.loop().shutdownGracefully(0, 0, TimeUnit.SECONDS).sync();
        a.post(() -> b.post(() -> events.add("too late")));
        awaitTasks(a);

        assertThat(events).isEmpty();
    }

    @Test
    void one_blocked_loop_among_several_is_detected() {
        var reaction = new BlockedLoopDetector.Reaction(() -> {}, () -> {});
        try (var detector = BlockedLoopDetector.start(loops, clock, PATIENCE, PATIENCE, reaction)) {
            b.post(gate::acquireUninterruptibly);
            assertThat(detector.areAllRunning(Duration.ofMillis(50))).isFalse();
            gate.release();
            assertThat(detector.areAllRunning(PATIENCE)).isTrue();
        }
    }

    @Test
    void messages_of_members_for_a_loop_that_stands_still_are_bounded() throws Exception {
        var meter = new CountingMeter();
        var receivers = new ChannelReceivers(meter, 200, new MemberMemory(MemoryBudget.standard()));
        var sizes = new ArrayList<Long>();
        receivers.add("b", b, new Receiver() {
            @Override
            public void received(NodeId from, MemorySegment message) {
                sizes.add(message.byteSize());
            }

            @Override
            public void connected(NodeId member) {}

            @Override
            public void lost(NodeId member) {}
        });
        b.post(gate::acquireUninterruptibly);
        for (int bytes : List.of(200, 1, 2)) deliver(receivers, bytes);
        gate.release();
        awaitTasks(b);
        deliver(receivers, 3);
        awaitTasks(b);

        assertThat(sizes).containsExactly(200L, 1L, 3L);
        assertThat(meter.count(ServerMetric.MEMBER_MESSAGES_DROPPED)).isOne();
    }

    private static void deliver(ChannelReceivers receivers, int bytes) {
        receivers.deliver(new NodeId("n1"), new MemberFrame.Received("b", MemorySegment.ofArray(new byte[bytes])));
    }

    @Test
    @Tag("long")
    void a_loop_that_waits_is_reported_as_hung_until_it_runs_again() {
        var reaction = new BlockedLoopDetector.Reaction(() -> {}, () -> {});
        try (var detector = BlockedLoopDetector.start(loops, clock, PATIENCE, PATIENCE, reaction)) {
            b.post(gate::acquireUninterruptibly);
            var hang = Awaitility.await().atMost(PATIENCE).until(detector::hangReason, Optional::isPresent);
            assertThat(hang.orElseThrow()).contains("event loop has not run");

            gate.release();
            Awaitility.await().atMost(PATIENCE).until(detector::hangReason, Optional::isEmpty);
        }
    }
}
