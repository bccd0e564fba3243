// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.send;

import io.trijet.broker.send.SendRules.Decision;
import io.trijet.environment.Job;
import io.trijet.environment.MemoryAccount;
import io.trijet.environment.MemoryHolder;
import io.trijet.environment.ReadPriority;
import io.trijet.environment.Scope;
import io.trijet.environment.Tunable;
import io.trijet.protocol.Request;
import io.trijet.protocol.message.BatchBody;
import io.trijet.protocol.message.MessageDraft;
import io.trijet.shard.ShardContext;
import io.trijet.shard.append.Write;
import io.trijet.shard.index.MessageKeys;
import io.trijet.shard.leader.ShardLeadership;
import io.trijet.shard.message.EncodedMessages;
import io.trijet.shard.request.Charge;
import io.trijet.shard.request.Exchange;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// Validates and encodes a batch of many messages in steps that yield, and then appends it in one task as one record.
///
/// Later sends to its topic wait behind it, so that they keep their order. Nothing has any effect before the append, so
/// the waiting sends are routed again in the task in which this node stops appending: a later one would let new sends
/// overtake them. Owned by the shard's lane.
final class LargeBatches {
    /// The number of messages, and the size of their properties, that one task validates.
    private static final Tunable STEP_COUNT = new Tunable("LargeBatches.STEP_COUNT", 1024, 2);

    private static final Tunable STEP_PROPERTIES_BYTES =
            new Tunable("LargeBatches.STEP_PROPERTIES_BYTES", 256 << 10, 1024);

    /// The size of the waiting sends that one task stores. It takes many, so that a busy topic catches up.
    private static final Tunable STEP_BODY_BYTES = new Tunable("LargeBatches.STEP_BODY_BYTES", 256 << 10, 1);

    /// A send with its own body. `charge` covers that copy and the encoded messages.
    private record Waiting(Request.Send send, Exchange exchange, Charge charge) {}

    /// The part of the first waiting batch that has been encoded, for as long as `accept` holds.
    private static final class Progress {
        final Decision.Accept accept;
        final int queueId;
        final BatchBody.Reader unread;
        final EncodedMessages encoded;
        long keyCount;

        Progress(Decision.Accept accept, int queueId, BatchBody.Reader unread, EncodedMessages encoded) {
            this.accept = accept;
            this.queueId = queueId;
            this.unread = unread;
            this.encoded = encoded;
        }
    }

    private final ShardContext context;
    private final ShardLeadership leadership;
    private final SendSteps shared;
    private final BiConsumer<Request.Send, Exchange> handler;
    private final MemoryAccount memory;
    private final int stepCount;
    private final int stepPropertiesBytes;
    private final Job storing;
    private final ArrayDeque<Waiting> waiting = new ArrayDeque<>();

    /// The number of waiting sends by topic.
    private final Map<String, Integer> waitingCounts = new HashMap<>();

    private @Nullable Progress progress;

    /// The scope at whose end the waiting sends are routed again.
    private @Nullable Scope watched;

    /// Creates an instance. `handler` takes a send whose turn has come, and that needs no steps.
    LargeBatches(
            ShardContext context,
            ShardLeadership leadership,
            SendSteps shared,
            BiConsumer<Request.Send, Exchange> handler) {
        this.context = context;
        this.leadership = leadership;
        this.shared = shared;
        this.handler = handler;
        memory = context.account(MemoryHolder.HANDLED_REQUESTS);
        stepCount = context.tuned(STEP_COUNT);
        stepPropertiesBytes = context.tuned(STEP_PROPERTIES_BYTES);
        storing = Job.inEach(leadership::appendScope, "storing large batches", ReadPriority.CLIENT, this::step);
    }

    /// Returns whether the send is a large batch, or would overtake one. Without leadership it is rejected at once.
    boolean takes(Request.Send send) {
        boolean mustWait = isLarge(send) || (!waiting.isEmpty() && waitingCounts.containsKey(send.topic()));
        return mustWait && leadership.isHere();
    }

    private boolean isLarge(Request.Send send) {
        return send.isBatch() && BatchBody.exceeds(send.body(), stepCount, stepPropertiesBytes);
    }

    void add(Request.Send send, Exchange exchange) {
        var added = new Waiting(SendWriter.withOwnBody(send), exchange, exchange.retainIn(memory));
        added.charge.set(send.body().byteSize());
        waiting.add(added);
        waitingCounts.merge(send.topic(), 1, Integer::sum);
        storing.wake();
        var scope = leadership.appendScope();
        if (scope.equals(watched)) return;
        watched = scope;
        scope.whenClosed(this::rerouteAll);
    }

    /// Passes the waiting sends on in their order, unless the shard is closing and so ends them itself.
    private void rerouteAll() {
        var all = List.copyOf(waiting);
        waiting.clear();
        waitingCounts.clear();
        progress = null;
        if (!context.lane().isOpen()) return;
        for (var each : all)
            if (!each.exchange.isAnswered()) each.exchange.guard(() -> each.exchange.reroute(each.send.body()));
    }

    private Job.Next step() {
        long leftBytes = context.tuned(STEP_BODY_BYTES);
        for (int left = stepCount; left > 0 && leftBytes > 0 && !waiting.isEmpty(); left--) {
            var first = waiting.element();
            if (!first.exchange.isAnswered()) first.exchange.guard(() -> advance(first));
            if (first.exchange.isAnswered()) progress = null;
            if (progress != null) break;
            leave(waiting.remove());
            leftBytes -= first.send.body().byteSize();
        }
        return waiting.isEmpty() ? Job.Next.DONE : Job.Next.MORE;
    }

    private void leave(Waiting done) {
        done.charge.set(0);
        waitingCounts.computeIfPresent(done.send.topic(), (_, count) -> count == 1 ? null : count - 1);
    }

    /// Takes one step of the first send, and leaves `progress` null unless another must follow. The rules are applied
    /// each time, because its topic may have changed.
    private void advance(Waiting first) {
        var before = progress;
        progress = null;
        if (before == null && !isLarge(first.send)) handler.accept(first.send, first.exchange);
        else advanceBatch(first, before);
    }

    private void advanceBatch(Waiting batch, @Nullable Progress before) {
        switch (SendRules.decide(batch.send, shared.admission.factsFor(batch.send, Write.SEND))) {
            case Decision.Reject rejection -> shared.rejected.reject(rejection, batch.exchange);
            case Decision.Accept accept
            when shared.writer.awaitsTopic(accept) -> handler.accept(batch.send, batch.exchange);
            case Decision.Accept accept ->
                encodeSome(batch, before != null && before.accept.equals(accept) ? before : begin(batch, accept));
        }
    }

    private Progress begin(Waiting batch, Decision.Accept accept) {
        var unread = new BatchBody.Reader(
                batch.send.body(), context.config().settings().protocol().batchMessages());
        return new Progress(accept, shared.writer.chooseQueue(accept), unread, shared.writer.encodeAhead());
    }

    private void encodeSome(Waiting batch, Progress done) {
        var bornHost = shared.brokerProperties.bornHost(batch.exchange.connection());
        try {
            var drafts = shared.drafts.ofBatch(
                    batch.send,
                    bornHost,
                    done.accept,
                    done.queueId,
                    () -> done.unread.next(stepCount, stepPropertiesBytes));
            done.encoded.add(drafts);
            done.keyCount += MessageKeys.count(drafts);
            batch.charge.set(batch.send.body().byteSize() + done.encoded.heapBytes());
            if (done.unread.hasNext()) progress = done;
            else store(batch, done, drafts.getFirst());
        } catch (IllegalMessageException e) {
            shared.rejected.reject(e.rejection(), batch.exchange);
        }
    }

    private void store(Waiting batch, Progress done, MessageDraft sample) {
        var exchange = batch.exchange;
        var accepted = new AcceptedSend(done.accept, done.queueId, sample, done.encoded.count(), done.encoded.bytes());
        var rejection = shared.admission.admitToLog(accepted);
        if (rejection == null) rejection = shared.admission.admitToIndexes(accepted, done.keyCount);
        if (rejection != null) {
            shared.rejected.reject(rejection, exchange);
            return;
        }
        shared.writer.append(accepted, done.encoded, stored -> shared.writer.answer(exchange, accepted, stored));
        shared.writer.count(batch.send, accepted, exchange);
    }
}
