// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime;

import io.netty.channel.Channel;
import io.netty.channel.IoEventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.channel.SingleThreadEventLoop;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.trijet.environment.Clock;
import io.trijet.environment.Lane;
import io.trijet.environment.Meter;
import io.trijet.environment.Scope;
import io.trijet.runtime.EventLoopLane.LoopAndPassEnd;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// The node's event loops, on which all lanes, client connections and member connections run.
///
/// The first loop has the member network and the node's small lanes; other lanes are spread over all loops. Loops use
/// epoll if Netty's native library can be loaded, else NIO. Their threads are never interrupted, because that would
/// close the files they write.
public final class EventLoops implements AutoCloseable {
    private final MultiThreadIoEventLoopGroup group;
    private final boolean epoll;
    private final Map<SingleThreadEventLoop, EventLoopPass> passEnds = new LinkedHashMap<>();
    private final ReentrantLock lock = new ReentrantLock();
    private final Map<String, EventLoopLane> lanes = new LinkedHashMap<>();
    private final Clock clock;
    private final int laneLimit;
    private final Consumer<Throwable> whenFailed;
    private final FailedRequests failedRequests;
    private final LongestTask longestTask = new LongestTask();
    private int spreadLanes;

    public EventLoops(int count, Clock clock, int laneLimit, Consumer<Throwable> whenFailed) {
        this.epoll = Epoll.isAvailable();
        this.group = new MultiThreadIoEventLoopGroup(
                count,
                new DefaultThreadFactory("lane", true),
                epoll ? EpollIoHandler.newFactory() : NioIoHandler.newFactory());
        this.clock = clock;
        this.laneLimit = laneLimit;
        this.whenFailed = whenFailed;
        this.failedRequests = new FailedRequests(clock);
        for (var executor : group) {
            var loop = (SingleThreadEventLoop) executor;
            passEnds.put(loop, new EventLoopPass(loop, clock, longestTask));
        }
    }

    /// Returns the named lane (single-threaded executor), creating it if necessary. New lanes are assigned to the
    /// event loops round-robin, starting with the second loop.
    public EventLoopLane lane(String name) {
        return lane(name, () -> List.copyOf(all()).get(++spreadLanes % passEnds.size()));
    }

    /// Returns the named lane (single-threaded executor), creating it if necessary on the first event loop, which
    /// also handles the connections between members.
    public EventLoopLane laneBesideNetwork(String name) {
        return lane(name, this::first);
    }

    private EventLoopLane lane(String name, Supplier<SingleThreadEventLoop> loop) {
        lock.lock();
        try {
            return lanes.computeIfAbsent(name, _ -> newLane(name, loop.get()));
        } finally {
            lock.unlock();
        }
    }

    private EventLoopLane newLane(String name, SingleThreadEventLoop loop) {
        var place = new LoopAndPassEnd(loop, passEndOf(loop), inboxOf(loop));
        return new EventLoopLane(name, place, clock, laneLimit, whenFailed, failedRequests);
    }

    Executor inboxOf(SingleThreadEventLoop loop) {
        return new LoopInbox(loop, passEnds);
    }

    /// Runs the task on the given lane (single-threaded executor): immediately if the caller is already on its
    /// thread, and otherwise by queuing it.
    static void deliver(Lane lane, Runnable task) {
        if (lane instanceof Scope scope) scope.deliver(task, EventLoops::deliver);
        else if (lane instanceof EventLoopLane here && here.isCurrent()) here.enter(task);
        else lane.post(task);
    }

    EventLoopPass passEndOf(SingleThreadEventLoop loop) {
        var passEnd = passEnds.get(loop);
        if (passEnd == null) throw new IllegalArgumentException("not one of this node's loops: " + loop);
        return passEnd;
    }

    /// Creates a writer for `channel`, which must be registered with one of these loops.
    public SocketWriter outbox(Channel channel) {
        var loop = (SingleThreadEventLoop) channel.eventLoop();
        return new SocketWriter(channel, passEndOf(loop), inboxOf(loop));
    }

    Set<SingleThreadEventLoop> all() {
        return passEnds.keySet();
    }

    /// Returns the first loop, which runs all work that is not spread over the loops.
    SingleThreadEventLoop first() {
        return passEnds.keySet().iterator().next();
    }

    /// Starts recording failed requests and the longest task in the given meter.
    public void countIn(Meter meter) {
        failedRequests.countIn(meter);
        longestTask.reportTo(meter);
        long periodNanos = LongestTask.PERIOD.toNanos();
        var _ = first().scheduleWithFixedDelay(longestTask::advance, periodNanos, periodNanos, TimeUnit.NANOSECONDS);
    }

    /// Returns the reporter for exceptions that fail a single request without stopping the node.
    public FailedRequests failedRequests() {
        return failedRequests;
    }

    public int count() {
        return passEnds.size();
    }

    public IoEventLoopGroup group() {
        return group;
    }

    public Class<? extends ServerChannel> serverChannel() {
        return epoll ? EpollServerSocketChannel.class : NioServerSocketChannel.class;
    }

    Class<? extends SocketChannel> clientChannel() {
        return epoll ? EpollSocketChannel.class : NioSocketChannel.class;
    }

    /// Returns `epoll` or `nio`, for the startup log line.
    public String transport() {
        return epoll ? "epoll" : "nio";
    }

    boolean isEpoll() {
        return epoll;
    }

    /// Stops the loops, which closes their sockets. Netty would do that before it runs the tasks that are already
    /// queued, such as a connection's last write, so those get up to a second per loop first.
    @Override
    public void close() {
        for (var loop : group)
            if (!loop.isShuttingDown() && !loop.inEventLoop())
                loop.submit(() -> {}).awaitUninterruptibly(1, TimeUnit.SECONDS);
        group.shutdownGracefully(0, 2, TimeUnit.SECONDS).awaitUninterruptibly(3, TimeUnit.SECONDS);
    }
}
