// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.ReferenceCountUtil;
import io.trijet.environment.Scope;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class EventLoopLaneTest {
    private static final int LIMIT = 3;

    private final SystemClock clock = new SystemClock();
    private final CompletableFuture<Throwable> failure = new CompletableFuture<>();
    private final EventLoops loops = new EventLoops(1, clock, LIMIT, failure::complete);
    private final EventLoopLane lane = loops.lane("broker-a");
    private final BlockingQueue<String> events = new LinkedBlockingQueue<>();

    @AfterEach
    void close() {
        loops.close();
    }

    private List<String> next(int count) throws InterruptedException {
        var seen = new ArrayList<String>();
        for (int i = 0; i < count; i++) seen.add(String.valueOf(events.poll(5, TimeUnit.SECONDS)));
        return seen;
    }

    @Test
    void the_same_name_gives_the_same_lane() {
        assertThat(loops.lane("broker-a")).isSameAs(lane);
        assertThat(loops.lane("broker-b")).isNotSameAs(lane);
        assertThat(lane.isCurrent()).isFalse();
    }

    @Test
    void connection_writes_run_after_all_deferred_tasks() throws Exception {
        var passEnd = loops.passEndOf(loops.first());
        lane.post(() -> {
            passEnd.write(() -> events.add("write"));
            lane.defer(() -> {
                events.add("deferred");
                passEnd.write(() -> events.add("write asked for by the deferred"));
            });
        });
        assertThat(next(3)).containsExactly("deferred", "write", "write asked for by the deferred");
    }

    @Test
    void an_offer_above_the_limit_is_rejected() throws Exception {
        var blocked = new CountDownLatch(1);
        var release = new CountDownLatch(1);
        lane.post(() -> {
            blocked.countDown();
            awaitQuietly(release);
        });
        blocked.await();
        for (int i = 0; i < LIMIT; i++)
            assertThat(lane.offer(() -> events.add("offered"))).isTrue();
        assertThat(lane.offer(() -> events.add("too many"))).isFalse();
        release.countDown();
        assertThat(next(LIMIT)).containsOnly("offered");
        assertThat(lane.offer(() -> events.add("room again"))).isTrue();
        assertThat(next(1)).containsExactly("room again");
    }

    /// A member's message is valid only during its delivery, because the network then reuses the buffer.
    @Test
    void a_scope_gets_a_delivery_on_its_own_thread_at_once_until_it_closes() throws Exception {
        var scope = Scope.on(Scope.on(lane));
        lane.post(() -> {
            EventLoops.deliver(scope, () -> events.add("delivered"));
            events.add("buffer reused");
            scope.close();
            EventLoops.deliver(scope, () -> events.add("delivered after the close"));
            lane.post(() -> events.add("end"));
        });
        assertThat(next(3)).containsExactly("delivered", "buffer reused", "end");
    }

    private static void awaitQuietly(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    @Test
    void a_task_that_throws_ends_its_lane_and_no_other() throws Exception {
        var other = loops.lane("broker-b");
        var why = new IllegalStateException("the invariant broke");
        lane.post(() -> {
            throw why;
        });
        assertThat(failure.get(5, TimeUnit.SECONDS)).isSameAs(why);
        lane.post(() -> events.add("after the failure"));
        other.post(() -> events.add("another lane"));
        assertThat(next(1)).containsExactly("another lane");
        assertThat(events).isEmpty();
    }

    @Test
    void an_assertion_that_fails_in_a_deferred_task_ends_the_lane() throws Exception {
        lane.post(() -> lane.defer(() -> {
            throw new AssertionError("two writers");
        }));
        assertThat(failure.get(5, TimeUnit.SECONDS)).isInstanceOf(AssertionError.class);
    }

    @Test
    void a_socket_is_read_while_a_long_run_goes_on() throws Exception {
        var server = new ServerBootstrap()
                .group(loops.group())
                .channel(loops.serverChannel())
                .childHandler(new Reader())
                .bind(InetAddress.getLoopbackAddress(), 0)
                .sync()
                .channel();
        int port = ((InetSocketAddress) server.localAddress()).getPort();
        try (var client = new Socket(InetAddress.getLoopbackAddress(), port)) {
            client.getOutputStream().write(1);
            assertThat(next(1)).containsExactly("read");
            lane.post(() -> {
                writeFrom(client);
                run(1);
            });
            assertThat(next(1)).containsExactly("read");
        }
    }

    /// Says so if it comes to its end before anything else happens.
    private void run(int step) {
        long end = clock.nanos() + 10_000_000;
        while (clock.nanos() - end < 0) Thread.onSpinWait();
        if (step == 50) events.add("the run is over");
        else if (events.isEmpty()) lane.yieldThen(() -> run(step + 1));
    }

    private static void writeFrom(Socket client) {
        try {
            client.getOutputStream().write(2);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private final class Reader extends ChannelInboundHandlerAdapter {
        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            ReferenceCountUtil.release(message);
            events.add("read");
        }
    }
}
