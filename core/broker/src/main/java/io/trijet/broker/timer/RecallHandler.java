// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.timer;

import io.trijet.cluster.BrokerMetric;
import io.trijet.environment.CachedReads;
import io.trijet.environment.ColdReadException;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Request;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.message.PropertyNames;
import io.trijet.protocol.message.RecallHandle;
import io.trijet.protocol.message.StoredMessage;
import io.trijet.protocol.name.Names;
import io.trijet.shard.ShardContext;
import io.trijet.shard.append.AppendListener;
import io.trijet.shard.append.Write;
import io.trijet.shard.feature.Feature;
import io.trijet.shard.index.MessageKeys;
import io.trijet.shard.leader.ShardLeadership;
import io.trijet.shard.request.Completion;
import io.trijet.shard.request.Exchange;
import io.trijet.shard.request.RequestHandlers;
import io.trijet.shard.request.RequestSteps;
import io.trijet.shard.timer.Timers;
import io.trijet.shard.timer.WaitingMessage;
import io.trijet.storage.index.KeyIndex;
import io.trijet.storage.index.KeySearch;
import io.trijet.storage.index.TimerKey;
import io.trijet.storage.record.CorruptRecordException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// Cancels pending delayed messages (RocketMQ: `RecallMessageProcessor`) by logging a record that prevents their
/// delivery. Owned by the shard's lane.
public final class RecallHandler implements Feature {
    /// The maximum number of key index hits to examine when looking for a delayed message. There can be several,
    /// because pending messages are re-appended before their segment is deleted, and because key hashes collide.
    private static final int MAX_HITS = 64;

    /// One stored copy of a delayed message, with its timer. `isWaiting` is true if the timer is pending and not
    /// taken.
    private record Copy(StoredMessage message, TimerKey timer, boolean isWaiting) {}

    private final ShardContext context;
    private final Timers timers;
    private final KeyIndex keys;
    private final TimerWriter writer;
    private final ShardLeadership leadership;

    public RecallHandler(ShardContext context, Timers timers, KeyIndex keys, TimerLog log) {
        this.context = context;
        this.timers = timers;
        this.keys = keys;
        writer = new TimerWriter(log, () -> {}, context.tuning());
        leadership = log.leadership();
    }

    @Override
    public void install(RequestHandlers handlers) {
        handlers.on(Request.RecallMessage.class, this::recall);
    }

    private void recall(Request.RecallMessage request, Exchange exchange) {
        if (!timers.limits().recallMessages()) {
            exchange.reject(ResponseCode.NO_PERMISSION, "message recall is disabled: recall-messages = false");
            return;
        }
        if (!writer.isReady()) {
            exchange.reject(ResponseCode.SERVICE_NOT_AVAILABLE, "the leader is not ready yet: retry shortly");
            return;
        }
        // A recall may follow its send at once, and a send is acknowledged before it is indexed.
        exchange.await(
                leadership::whenCertain,
                () -> {
                    // A leadership transfer may have begun meanwhile.
                    if (writer.isReady()) recallIndexed(request, exchange);
                    else exchange.reroute();
                },
                () -> exchange.answer(leadership.notLeader()));
    }

    /// Searches the key index in steps, and then cancels the message in one task.
    private void recallIndexed(Request.RecallMessage request, Exchange exchange) {
        var handle = RecallHandle.decode(request.recallHandle());
        if (exchange.rejectIfPresent(rejection(request, handle))) return;
        var key = MessageKeys.indexed(Names.TIMER_TOPIC, handle.orElseThrow().uniqueKey());
        long searchedUntil = keys.position();
        var search = keys.search(key, MAX_HITS, 0, Long.MAX_VALUE, 0);
        searchLog(search, exchange.steps(), () -> {
            // The message may have become due, or have been copied, since the search began.
            if (exchange.rejectIfPresent(rejection(request, handle))) return;
            var hits = new LinkedHashSet<>(search.found());
            if (keys.position() > searchedUntil)
                hits.addAll(CachedReads.attempt(() -> keys.queryFrom(key, MAX_HITS, searchedUntil)));
            recall(handle.orElseThrow(), hits, exchange);
        });
    }

    private static void searchLog(KeySearch search, RequestSteps steps, RequestSteps.Step then) {
        steps.read(search::stepInLog, hasMore -> {
            if (hasMore) steps.yieldThen(() -> searchLog(search, steps, then));
            else steps.run(then);
        });
    }

    private Optional<Response> rejection(Request.RecallMessage request, Optional<RecallHandle> decoded) {
        if (decoded.isEmpty()) return illegal("the recall handle is invalid");
        var handle = decoded.get();
        if (!handle.topic().equals(request.topic()))
            return illegal("the recall handle belongs to topic " + handle.topic());
        if (!handle.brokerName().equals(context.name()))
            return illegal("the recall handle belongs to broker " + handle.brokerName());
        if (handle.dueMillis() <= timers.clock().wallMillis())
            return illegal("too late to recall: the message is being delivered");
        return Optional.empty();
    }

    private static Optional<Response> illegal(String why) {
        return Optional.of(Response.reject(ResponseCode.ILLEGAL_OPERATION, why));
    }

    /// Cancels every pending copy of the message, because a producer that received no response may have sent it
    /// again.
    private void recall(RecallHandle handle, Set<KeyIndex.Hit> hits, Exchange exchange) throws ColdReadException {
        try {
            var copies = copies(handle, hits);
            if (copies.stream().anyMatch(copy -> timers.index().isTaken(copy.timer))) {
                exchange.reject(
                        ResponseCode.SERVICE_NOT_AVAILABLE, "the message is being recalled or copied: try again");
                return;
            }
            if (!writer.mayTakeTimers(timers.index().takenCount())
                    && copies.stream().anyMatch(Copy::isWaiting)) {
                exchange.reject(
                        ResponseCode.SERVICE_NOT_AVAILABLE,
                        "the recall cannot be stored until a slave is in sync; try again");
                return;
            }
            var waiting = new ArrayList<Copy>();
            for (var copy : copies) if (copy.isWaiting && timers.index().take(copy.timer)) waiting.add(copy);
            if (!waiting.isEmpty()) recall(waiting, handle, exchange);
            else if (copies.isEmpty())
                exchange.reject(ResponseCode.ILLEGAL_OPERATION, "no such delayed message is pending");
            // Already recalled; the client is retrying because it missed the response.
            else answer(handle, exchange);
        } catch (CorruptRecordException _) {
            exchange.reject(
                    ResponseCode.SERVICE_NOT_AVAILABLE, "the delayed message is corrupt: retry once it is repaired");
        } catch (IOException e) {
            throw new UncheckedIOException("recall of " + handle, e);
        }
    }

    /// Returns the stored copies of the delayed message. Throws `CorruptRecordException` if a pending copy is
    /// unreadable. The recall must then fail, because that copy would still be delivered once it is repaired.
    private List<Copy> copies(RecallHandle handle, Set<KeyIndex.Hit> hits) throws IOException, ColdReadException {
        var copies = new ArrayList<Copy>();
        CachedReads.attemptEach(hits, hit -> {
            var timer = new TimerKey(handle.dueMillis(), hit.position());
            boolean isPending = timers.index().isPending(timer);
            boolean isWaiting = isPending && !timers.index().isTaken(timer);
            var message = writer.read(hit.position());
            if (message.isEmpty() && isPending)
                throw new CorruptRecordException(hit.record(), "a pending delayed message cannot be read");
            message.filter(found -> matches(found, handle))
                    .ifPresent(found -> copies.add(new Copy(found, timer, isWaiting)));
        });
        return copies;
    }

    private static boolean matches(StoredMessage found, RecallHandle handle) {
        var properties = found.properties();
        return properties.get(PropertyNames.UNIQUE_KEY).equals(Optional.of(handle.uniqueKey()))
                && properties.get(PropertyNames.REAL_TOPIC).equals(Optional.of(handle.topic()))
                && properties
                        .get(PropertyNames.TIMER_DUE_MILLIS)
                        .equals(Optional.of(Long.toString(handle.dueMillis())));
    }

    /// Appends a recall record for each copy, and responds once the last is committed, which implies that all are.
    private void recall(List<Copy> copies, RecallHandle handle, Exchange exchange) {
        var waiter = new Completion(Write.TIMER_END, exchange, () -> answer(handle, exchange));
        for (int i = 0; i < copies.size(); i++) {
            var copy = copies.get(i);
            var note = WaitingMessage.recalled(copy.message, copy.timer.position());
            if (!writer.append(note, i == copies.size() - 1 ? waiter : AppendListener.NOBODY)) {
                for (var left : copies.subList(i, copies.size())) timers.index().release(left.timer);
                exchange.reject(ResponseCode.SYSTEM_BUSY, "[OVERLOAD] nothing can be stored at the moment; try again");
                return;
            }
        }
        context.meter().add(BrokerMetric.DELAYED_RECALLED, 1);
    }

    private static void answer(RecallHandle handle, Exchange exchange) {
        var fields = Fields.builder().add("msgId", handle.uniqueKey()).build();
        exchange.answer(Response.ok(fields));
    }
}
