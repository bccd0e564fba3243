// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.group;

import io.trijet.broker.start.GroupStarts;
import io.trijet.broker.start.PolicyLookups;
import io.trijet.broker.start.ShardStart;
import io.trijet.controller.group.SubscriptionGroups;
import io.trijet.dispatch.client.SharedMemberships;
import io.trijet.environment.ColdReadException;
import io.trijet.protocol.ConsumerRequest;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.StartRequest;
import io.trijet.protocol.body.ConsumeFrom;
import io.trijet.protocol.name.Names;
import io.trijet.replication.Leadership;
import io.trijet.replication.Replication;
import io.trijet.shard.feature.Feature;
import io.trijet.shard.leader.ShardLeadership;
import io.trijet.shard.message.MessageWriter;
import io.trijet.shard.request.Exchange;
import io.trijet.shard.request.RequestHandlers;
import io.trijet.storage.index.ConsumeQueues;
import io.trijet.storage.index.QueueKey;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Handles queries and commits of a group's offsets.
///
/// Owned by the shard's lane. A group without an offset gets its stored start (`GroupStarts`). "Not found" makes a
/// client start by its own policy, so it is returned only to learn that policy, to tools, and where no start can be
/// stored (`StartOffsetRule`, `InferredStarts`).
public final class OffsetHandler implements Feature {
    /// The shard components used to read and change offsets.
    public record Parts(
            Replication replication,
            ShardLeadership leadership,
            ConsumeQueues queues,
            MessageWriter writer,
            SharedMemberships memberships,
            StaleOffsets stale,
            OffsetResets resets,
            GroupStarts starts,
            PolicyLookups lookups) {}

    private final OffsetRequests requests;
    private final Parts parts;
    private final ConsumerOffsets offsets;
    private final SubscriptionGroups groups;
    private final InferredStarts inferred;
    private final ConsumeQueues queues;
    private final Replication replication;
    private final LateCommits lateCommits = new LateCommits();

    public OffsetHandler(
            OffsetRequests requests,
            Parts parts,
            ConsumerOffsets offsets,
            SubscriptionGroups groups,
            InferredStarts inferred) {
        this.requests = requests;
        this.parts = parts;
        this.offsets = offsets;
        this.groups = groups;
        this.inferred = inferred;
        queues = parts.queues;
        replication = parts.replication;
    }

    @Override
    public void install(RequestHandlers handlers) {
        handlers.on(ConsumerRequest.QueryConsumerOffset.class, this::query);
        handlers.on(ConsumerRequest.UpdateConsumerOffset.class, this::update);
    }

    @Override
    public void leadership(Leadership leadership) {
        if (parts.stale.generationBeganIn(leadership.term())) offsets.limitRemembered(parts.writer::nextOffset);
        offsets.leadership(leadership);
        parts.leadership.completeChecks();
    }

    @Override
    public void rebuilt() {
        offsets.rebuilt();
    }

    private void query(ConsumerRequest.QueryConsumerOffset request, Exchange exchange) {
        var requester = exchange.request().fields().get(InferredStarts.QUEUES_OF_SHARD);
        if (requester != null) {
            if (requests.knowsEnds(exchange))
                exchange.answer(inferred.answer(request.group(), request.topic(), requester));
            return;
        }
        if (!requests.exists(request.topic(), request.queueId(), exchange) || isForTheLeader(exchange)) return;
        var queue = new QueueKey(request.topic(), request.queueId());
        parts.stale.queried(new StaleOffsets.Reader(exchange.connection().remote(), request.group(), queue));
        parts.resets.queried(exchange.connection().remote(), request.group(), queue);
        Supplier<OptionalLong> read = () -> offsets.committed(request.group(), queue);
        Consumer<OptionalLong> report = committed -> report(committed, request, queue, exchange);
        if (replication.leadership() instanceof Leadership.Leading) offsets.readCommitted(exchange, read, report);
        else if (ConsumerOffsets.needsDurable(exchange)) exchange.answer(parts.leadership.notLeader());
        else report.accept(read.get());
    }

    private void report(
            OptionalLong committed, ConsumerRequest.QueryConsumerOffset request, QueueKey queue, Exchange exchange) {
        if (committed.isPresent()) {
            exchange.answer(OffsetRequests.response(committed.getAsLong()));
        } else if (offsets.answersWithoutLeader() || requests.knowsEnds(exchange)) {
            neverConsumed(request, queue, exchange);
        }
    }

    private void neverConsumed(ConsumerRequest.QueryConsumerOffset request, QueueKey queue, Exchange exchange) {
        boolean mayStart = request.zeroIfNotFound() && !offsets.answersWithoutLeader();
        if (mayStart && groups.find(request.group()) != null) {
            if (parts.starts.isEnabled()) {
                start(request.group(), queue, exchange);
                return;
            }
            inferred.record(request.group(), request.topic());
        }
        var members = parts.memberships.of(request.group());
        var start = StartOffsetRule.decide(
                new StartOffsetRule.Range(queues.minOffset(queue), queues.maxOffset(queue), queues.mayBeWhole(queue)),
                !request.zeroIfNotFound(),
                !offsets.answersWithoutLeader(),
                members == null
                        ? ConsumeFrom.CONSUME_FROM_LAST_OFFSET
                        : members.first().from());
        switch (start) {
            case StartOffsetRule.At(long offset) -> exchange.answer(OffsetRequests.response(offset));
            case StartOffsetRule.ClientDecides() -> {
                if (mayStart) startIfAdded(request.group(), queue, exchange);
                else notFound(request.group(), queue, exchange);
            }
            case StartOffsetRule.Unknown() ->
                exchange.reject(
                        ResponseCode.SYSTEM_BUSY,
                        "no leader is available to determine where group " + request.group() + " starts in " + queue);
        }
    }

    /// Responds with the group's start in the queue, once that is committed.
    private void start(String group, QueueKey queue, Exchange exchange) {
        var options = parts.starts.registeredOptions(group, queue.topic());
        boolean isOptional = options.policy() != StartRequest.Policy.UNKNOWN_TIME && !parts.starts.hasHistory(queue);
        parts.starts.find(options, isOptional, exchange.resumingWith(start -> {
            if (start.isEmpty() && !isOptional) {
                rejectUnknownStart(group, queue, exchange);
                return;
            }
            start.ifPresent(known -> parts.starts.adopt(group, queue.topic(), known));
            offsets.readCommitted(exchange, () -> offsets.committed(group, queue), committed -> {
                if (committed.isPresent()) exchange.answer(OffsetRequests.response(committed.getAsLong()));
                else answerStart(options, queue, start, exchange);
            });
        }));
    }

    private void answerStart(
            StartRequest.StartOptions options, QueueKey queue, Optional<ShardStart> start, Exchange exchange) {
        if (start.isEmpty()) {
            exchange.answer(OffsetRequests.response(queues.minOffset(queue)));
        } else if (parts.starts.awaitsPolicy(queue, start.get(), options)) {
            parts.lookups.asked(exchange.connection().remote(), options.group(), queue, start.get());
            notFound(options.group(), queue, exchange);
        } else {
            exchange.answer(OffsetRequests.response(parts.starts.offsetIn(queue, start.get())));
        }
    }

    private static void rejectUnknownStart(String group, QueueKey queue, Exchange exchange) {
        exchange.reject(
                ResponseCode.SYSTEM_BUSY,
                "the start offset of group " + group + " in " + queue
                        + " depends on a broker name that is not responding; try again");
    }

    /// Responds with the minimum offset if the queue was added after the group started, or belongs to its retry
    /// topic, so that no message is skipped. Otherwise responds with "not found", and the client applies its own
    /// start policy.
    ///
    /// A group whose offset cannot be stored also gets the minimum. It may have consumed the queue
    /// without a commit, and would skip its backlog at each restart or rebalance.
    private void startIfAdded(String group, QueueKey queue, Exchange exchange) {
        if (queue.topic().equals(Names.retryTopic(group)) || !offsets.hasRoom(group, queue)) {
            exchange.answer(OffsetRequests.response(queues.minOffset(queue)));
            return;
        }
        inferred.findFirstAdded(
                group,
                queue.topic(),
                queue.queueId(),
                exchange.resumingWith(firstAdded -> answerInferred(group, queue, firstAdded, exchange)));
    }

    private void answerInferred(String group, QueueKey queue, OptionalInt firstAdded, Exchange exchange) {
        if (firstAdded.isEmpty()) rejectUnknownStart(group, queue, exchange);
        else if (queue.queueId() >= firstAdded.getAsInt())
            exchange.answer(OffsetRequests.response(queues.minOffset(queue)));
        else notFound(group, queue, exchange);
    }

    private static void notFound(String group, QueueKey queue, Exchange exchange) {
        exchange.reject(ResponseCode.QUERY_NOT_FOUND, "group " + group + " has never consumed " + queue);
    }

    /// Commits an offset. Validating it may wait for the disk; it then must not undo a commit that has overtaken
    /// it.
    private void update(ConsumerRequest.UpdateConsumerOffset request, Exchange exchange) {
        var queue = new QueueKey(request.topic(), request.queueId());
        long before = offsets.committed(request.group(), queue).orElse(-1);
        exchange.steps().run(() -> {
            long current = offsets.committed(request.group(), queue).orElse(-1);
            if (current == before) commit(request, queue, exchange);
            else if (current >= request.queueOffset()) exchange.answer(Response.ok());
            else
                exchange.reject(
                        ResponseCode.SYSTEM_BUSY,
                        "the offset changed while this commit waited for the disk; try again");
        });
    }

    private void commit(ConsumerRequest.UpdateConsumerOffset request, QueueKey queue, Exchange exchange)
            throws ColdReadException {
        if (groups.find(request.group()) == null) {
            exchange.reject(
                    ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST, "subscription group does not exist: " + request.group());
        } else if (request.queueOffset() < 0) {
            exchange.reject(ResponseCode.INVALID_PARAMETER, "offset " + request.queueOffset() + " is negative");
        } else if (requests.exists(request.topic(), request.queueId(), exchange) && !isForTheLeader(exchange)) {
            if (isStale(request, queue, exchange)
                    || precedesReset(request, queue, exchange)
                    || isLate(request, queue, exchange)) return;
            boolean isForwarded = exchange.request().fields().get(ProgressForwarder.IF_FURTHER) != null;
            boolean isFirst = offsets.committed(request.group(), queue).isEmpty();
            var fault = isForwarded
                    ? offsets.commitIfFurther(request.group(), queue, request.queueOffset())
                    : offsets.commit(request.group(), queue, request.queueOffset());
            if (exchange.rejectIfPresent(fault)) return;
            if (isFirst && parts.leadership.isHere() && !exchange.request().isOneWay()) confirmFirst(exchange);
            else exchange.answer(Response.ok());
        }
    }

    /// Responds once a queue's first offset is committed. Losing a later one only repeats messages, but without the
    /// first the group may start at another place.
    private void confirmFirst(Exchange exchange) {
        offsets.readCommitted(exchange, Response::ok, exchange::answer);
    }

    /// Checks whether the committed offset may count messages that the cluster has lost. If so, discards the
    /// commit, responds to the request, and returns true.
    private boolean isStale(ConsumerRequest.UpdateConsumerOffset request, QueueKey queue, Exchange exchange)
            throws ColdReadException {
        // Consumers commit one-way; a tool may set any offset.
        boolean isBeyondEnd = exchange.request().isOneWay()
                && parts.leadership.isHere()
                && request.queueOffset() > parts.writer.nextOffset(queue);
        var fields = exchange.request().fields();
        if (!(isBeyondEnd || parts.stale.isValidating()) || StaleOffsets.isVerified(fields)) return false;
        var reader = new StaleOffsets.Reader(exchange.connection().remote(), request.group(), queue);
        if (isFromTool(reader, exchange)) return false;
        boolean mayBeOld = exchange.request().isOneWay() && parts.stale.isSettling(reader, request.queueOffset());
        if (parts.stale.admitsCommit(reader, request.queueOffset()) && !isBeyondEnd && !mayBeOld) return false;
        var why = "offset " + request.queueOffset()
                + " may count messages that were lost: consume up to it, or reset the group's offsets,"
                + " which skips the messages before it";
        // Report success to a forwarding follower, which would otherwise retry until the stale offset is
        // accepted.
        if (fields.get(ProgressForwarder.IF_FURTHER) != null) exchange.answer(Response.ok());
        else exchange.reject(ResponseCode.SYSTEM_ERROR, why);
        return true;
    }

    /// Returns true if the commit appears to come from a tool. A tool waits for the response, and sets the offsets
    /// of a stopped group without pulling.
    private boolean isFromTool(StaleOffsets.Reader reader, Exchange exchange) {
        return !exchange.request().isOneWay()
                && exchange.request().fields().get(ProgressForwarder.IF_FURTHER) == null
                && parts.memberships.of(reader.group()) == null
                && parts.stale.mayBeTool(reader);
    }

    /// Checks whether the committed offset may predate an offset reset. If so, ignores the commit, responds with
    /// success as RocketMQ does, and returns true.
    private boolean precedesReset(ConsumerRequest.UpdateConsumerOffset request, QueueKey queue, Exchange exchange) {
        var client = exchange.connection().remote();
        if (parts.resets.admitsCommit(client, request.group(), queue, request.queueOffset())) return false;
        exchange.answer(Response.ok());
        return true;
    }

    /// Rejects the commit and returns true if a later commit may have overtaken it.
    private boolean isLate(ConsumerRequest.UpdateConsumerOffset request, QueueKey queue, Exchange exchange) {
        long current = offsets.committed(request.group(), queue).orElse(-1);
        if (lateCommits.admit(request, exchange.request(), current)) return false;
        exchange.reject(
                ResponseCode.SYSTEM_ERROR,
                "offset " + current + " was just committed on another connection; try again to lower it");
        return true;
    }

    /// Rejects the request and returns true if another node is the leader, or soon will be. A commit on this node
    /// would be lost, and the local state may be stale.
    private boolean isForTheLeader(Exchange exchange) {
        boolean isForAnother =
                replication.leadership() instanceof Leadership.Following && !offsets.answersWithoutLeader();
        if (isForAnother)
            exchange.reject(
                    ResponseCode.SYSTEM_BUSY,
                    "consumer offsets are kept by the leader, and this node is not the leader");
        return isForAnother;
    }
}
