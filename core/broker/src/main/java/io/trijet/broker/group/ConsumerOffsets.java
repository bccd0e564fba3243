// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.group;

import io.trijet.broker.group.ProgressForwarder.OffsetKey;
import io.trijet.dispatch.route.RequestRouter;
import io.trijet.environment.MemoryAccount;
import io.trijet.environment.MemoryHolder;
import io.trijet.environment.Tunable;
import io.trijet.protocol.ConsumerRequest.QueryConsumerOffset;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.replication.Leadership;
import io.trijet.replication.Replication;
import io.trijet.shard.ShardContext;
import io.trijet.shard.append.Appender;
import io.trijet.shard.append.PendingAppends;
import io.trijet.shard.append.Write;
import io.trijet.shard.request.Completion;
import io.trijet.shard.request.Exchange;
import io.trijet.shard.state.StateMachine;
import io.trijet.storage.Log;
import io.trijet.storage.index.QueueKey;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/// The committed offset of each consumer group in each queue (RocketMQ: `ConsumerOffsetManager`).
///
/// Owned by the shard's lane. On the leader, an offset is logged with the next batch, and is returned to a consumer
/// only once its record is below the safe end, so no later leader returns a lower one. In modes where an operator
/// appoints leaders, a follower without a leader remembers the offsets that consumers commit; they are logged if this
/// node is promoted, and otherwise forwarded to the new leader (`ProgressForwarder`). In modes with elections, only the
/// leader serves offsets, because a member that has just started may be far behind the committed log.
public final class ConsumerOffsets {
    /// The maximum number of offsets that a leaderless follower remembers. Consumers commit again every 5 s.
    static final Tunable MAX_REMEMBERED = new Tunable("ConsumerOffsets.MAX_REMEMBERED", 100_000, 1);
    /// The estimated heap size of a remembered offset, excluding the group and topic names.
    private static final int OFFSET_BYTES = 170;

    /// Parts of the shard that offsets are read from and committed with.
    public record Parts(
            StateMachine machine,
            Replication replication,
            Appender appender,
            PendingAppends pending,
            Log log,
            RequestRouter router) {}

    private final StateMachine machine;
    private final Replication replication;
    private final Appender appender;
    private final PendingAppends waiting;
    private final boolean electsLeaders;
    private final Map<OffsetKey, Long> remembered = new LinkedHashMap<>();
    private final ProgressForwarder forwarder;
    private final MemoryAccount memory;
    private final int maxRemembered;

    public ConsumerOffsets(ShardContext context, Parts parts) {
        maxRemembered = context.tuned(MAX_REMEMBERED);
        machine = parts.machine;
        memory = context.account(MemoryHolder.CONSUMER_NOTES);
        replication = parts.replication;
        appender = parts.appender;
        waiting = parts.pending;
        electsLeaders = context.config().electsLeaders();
        forwarder = new ProgressForwarder(context, parts.router, parts.log);
    }

    /// Commits a consumer's offset, which is ignored while an operator's reset of the queue is pending. Returns the
    /// error response if the offset cannot be stored, and otherwise empty.
    public Optional<Response> commit(String group, QueueKey queue, long queueOffset) {
        var fault = machine.fault(group, List.of(queue));
        if (fault.isPresent() || machine.commitOffset(group, queue, queueOffset)) return fault;
        var key = new OffsetKey(group, queue);
        if (answersWithoutLeader()) remember(key, queueOffset);
        return Optional.empty();
    }

    /// Returns whether the limits allow storing the group's offset in the queue.
    boolean hasRoom(String group, QueueKey queue) {
        return machine.fault(group, List.of(queue)).isEmpty();
    }

    private void remember(OffsetKey key, long queueOffset) {
        if (!remembered.containsKey(key)) {
            int bytes =
                    OFFSET_BYTES + key.group().length() + key.queue().topic().length();
            if (remembered.size() >= maxRemembered || !memory.hasRoom(bytes)) return;
            memory.reserve(bytes);
        }
        remembered.put(key, queueOffset);
    }

    /// Commits an offset only if it is higher than the current one. Used for offsets that a follower received while
    /// there was no leader, because the consumer may have advanced on this node since.
    Optional<Response> commitIfFurther(String group, QueueKey queue, long queueOffset) {
        var known = committed(group, queue);
        boolean isFurther = known.isEmpty() || queueOffset > known.getAsLong();
        return isFurther ? commit(group, queue, queueOffset) : Optional.empty();
    }

    /// Returns the group's next offset in the queue, or empty if it has never committed one.
    public OptionalLong committed(String group, QueueKey queue) {
        var reset = machine.state().pendingReset(group, queue);
        if (reset.isPresent()) return reset;
        var fresh = remembered.get(new OffsetKey(group, queue));
        return fresh == null ? machine.offset(group, queue) : OptionalLong.of(fresh);
    }

    /// Reads consumer offsets in such a way that a failover cannot revert the result. First confirms this node's
    /// leadership, then calls `read`, and calls `report` once the offsets' log records are committed. If the commit
    /// times out or lacks replicas, reports the result anyway, unless the request needs durable offsets.
    public <T> void readCommitted(Exchange exchange, Supplier<T> read, Consumer<T> report) {
        exchange.await(replication::confirmLead, () -> whenSafe(exchange, read, report), whenDeposed(exchange));
    }

    static Runnable whenDeposed(Exchange exchange) {
        return () -> exchange.abandon("this node is no longer the leader, and its offsets may be stale");
    }

    private <T> void whenSafe(Exchange exchange, Supplier<T> read, Consumer<T> report) {
        if (!appender.isOpen()) {
            if (exchange.request().command().needsLeader()) exchange.reroute();
            else exchange.reject(ResponseCode.SYSTEM_BUSY, "leadership is changing on this node: retry shortly");
            return;
        }
        if (!waiting.hasRoomToWait()) {
            exchange.reject(
                    ResponseCode.SYSTEM_BUSY,
                    "[OVERLOAD] too many requests are waiting for offsets to be committed; try again");
            return;
        }
        machine.flushOffsets();
        var found = read.get();
        var write = needsDurable(exchange) ? Write.DURABLE_OFFSET_READ : Write.OFFSET_READ;
        appender.whenSafe(new Completion(write, exchange, () -> report.accept(found)));
    }

    static boolean needsDurable(Exchange exchange) {
        return Boolean.parseBoolean(exchange.request().fields().get(QueryConsumerOffset.DURABLE_ONLY));
    }

    /// Returns true if the shard has no leader and this follower serves offsets on a best-effort basis.
    public boolean answersWithoutLeader() {
        return !electsLeaders
                && replication.leadership() instanceof Leadership.Following following
                && following.leader().isEmpty();
    }

    /// Caps each offset that was committed while there was no leader at its queue's end. Such an offset may count
    /// messages that were lost with the previous leader.
    void limitRemembered(ToLongFunction<QueueKey> ends) {
        forwarder.end().forEach(remembered::putIfAbsent);
        remembered.replaceAll((key, queueOffset) -> Math.min(queueOffset, ends.applyAsLong(key.queue())));
    }

    void leadership(Leadership leadership) {
        forwarder.end().forEach(remembered::putIfAbsent);
        switch (leadership) {
            case Leadership.Leading _ -> {
                remembered.forEach(this::takeOver);
                forgetAll();
            }
            case Leadership.Following following -> {
                if (following.leader().isEmpty()) return;
                forwarder.begin(following.term(), remembered);
                forgetAll();
            }
        }
    }

    private void forgetAll() {
        remembered.clear();
        memory.set(0);
    }

    void rebuilt() {
        forwarder.end();
        forgetAll();
    }

    /// Called after this node becomes the leader, to log an offset that a consumer committed while there was none.
    /// A higher offset already in the log is kept: its record was uncommitted at the time, so the consumer may have
    /// resumed from an older one.
    private void takeOver(OffsetKey key, long queueOffset) {
        var logged = machine.offset(key.group(), key.queue());
        if (logged.isEmpty() || queueOffset > logged.getAsLong())
            machine.commitOffset(key.group(), key.queue(), queueOffset);
    }
}
