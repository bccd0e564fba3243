// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.request;

import io.trijet.protocol.AdminRequest;
import io.trijet.protocol.CatalogRequest;
import io.trijet.protocol.ConsoleRequest;
import io.trijet.shard.ShardContext;
import io.trijet.shard.leader.ShardLeadership;
import io.trijet.shard.request.ArrivedRequest;
import io.trijet.shard.request.Exchange;
import io.trijet.shard.request.RequestRoom;
import io.trijet.shard.request.WaitQueue;
import io.trijet.shard.request.WaitingRoom;
import java.time.Duration;
import java.util.function.Consumer;

/// Queries and resets that wait, in arrival order, until their leader has indexed what it has acknowledged. Owned by
/// the shard's lane.
///
/// A large batch is acknowledged first, and then indexed in steps. Its sender may look it up at once, or reset a group
/// to the end of its queue. Consumers need not wait, because they come back for later messages. After a short time a
/// request is served from what is indexed, so that an overloaded or damaged leader can still be monitored.
final class IndexReads {
    private static final long MAX_WAIT_NANOS = Duration.ofSeconds(1).toNanos();
    /// More than the largest record. A longer backlog is an overload, in which a query would wait in vain.
    private static final long MAX_AWAITED_BYTES = 32 << 20;

    private final ShardContext context;
    private final ShardLeadership leadership;
    private final WaitingRoom room;
    private final Consumer<ArrivedRequest> resume;
    /// The requests by the log position that the indexes must reach.
    private final WaitQueue<Long, Exchange> waiting;

    IndexReads(
            ShardContext context,
            ShardLeadership leadership,
            WaitingRoom room,
            RequestRoom capacity,
            Consumer<ArrivedRequest> resume) {
        this.context = context;
        this.leadership = leadership;
        this.room = room;
        this.resume = resume;
        waiting = new WaitQueue<>(context, capacity, this::release);
    }

    boolean mustWait(ArrivedRequest request) {
        long unindexedBytes = leadership.unindexedBytes();
        if (unindexedBytes == 0) return false;
        return switch (request.content()) {
            // It waits behind any backlog, so that it cannot overtake an earlier one.
            case CatalogRequest.ResetOffset _ -> true;
            case AdminRequest.ViewMessage _,
                    AdminRequest.QueryMessage _,
                    AdminRequest.DescribeTopicStats _,
                    AdminRequest.DescribeConsumeStats _,
                    AdminRequest.DescribeAllConsumeStats _,
                    AdminRequest.DescribeConsumeTimes _,
                    AdminRequest.DescribeAccounts _,
                    AdminRequest.DescribeQueue _,
                    ConsoleRequest.DescribeMessageProgress _,
                    ConsoleRequest.ReadQueue _ -> unindexedBytes <= MAX_AWAITED_BYTES;
            default -> false;
        };
    }

    /// Lets the request wait, or resumes it at once if there is no room for that.
    void add(ArrivedRequest request) {
        long deadlineNanos = context.clock().nanos() + MAX_WAIT_NANOS;
        room.enter(
                request.own(),
                exchange -> waiting.add(leadership.safeEnd(), exchange, deadlineNanos, exchange)
                        .ifPresent(_ -> release(exchange)));
    }

    /// Resumes the requests whose position the indexes have reached.
    void indexed() {
        if (waiting.count() == 0) return;
        for (long position :
                waiting.keys().stream().filter(leadership::hasIndexed).sorted().toList())
            while (waiting.anyAt(position))
                release(waiting.takeFirst(position, waiting.mark()).orElseThrow());
    }

    private void release(Exchange exchange) {
        resume.accept(exchange.withdraw());
    }
}
