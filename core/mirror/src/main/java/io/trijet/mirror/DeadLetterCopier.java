// SPDX-License-Identifier: Apache-2.0
package io.trijet.mirror;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.trijet.environment.Tunable;
import io.trijet.environment.Tuning;
import io.trijet.protocol.Permission;
import io.trijet.protocol.Request;
import io.trijet.protocol.body.MessageQueue;
import io.trijet.protocol.body.TopicConfig;
import io.trijet.protocol.edit.BrokerSelection;
import io.trijet.protocol.edit.ConfigPatch;
import io.trijet.protocol.edit.Edit;
import io.trijet.protocol.message.PropertyNames;
import io.trijet.protocol.message.StoredMessage;
import io.trijet.protocol.name.Names;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/// Copies the dead letters of a cluster that is being taken over into the same topics of the new one, where they can be
/// read and redriven. One instance makes one pass.
///
/// Progress is an offset on the old broker, committed only after the messages before it were acknowledged. So a pass
/// can be repeated, and one that is interrupted leaves at most `PAGE_MESSAGES` messages to be copied twice.
public final class DeadLetterCopier {
    /// The consumer group whose offsets record the progress. Brokers create a group with this prefix even if
    /// automatic creation is disabled.
    public static final String GROUP = "CID_RMQ_SYS_TRIJET_TAKEOVER";

    private static final Tunable PAGE_MESSAGES = new Tunable("DeadLetterCopier.PAGE_MESSAGES", 32, 1);
    /// The properties that are removed from a copied message. They would make the new broker delay it, treat it as
    /// a half message, or reject it.
    private static final List<String> REMOVED_PROPERTIES = List.of(
            PropertyNames.DELAY_LEVEL,
            PropertyNames.TIMER_DELAY_SECONDS,
            PropertyNames.TIMER_DELAY_MILLIS,
            PropertyNames.TIMER_DELIVER_MILLIS,
            PropertyNames.TIMER_DUE_MILLIS,
            PropertyNames.REAL_TOPIC,
            PropertyNames.REAL_QUEUE_ID,
            PropertyNames.TRANSACTION_PREPARED,
            PropertyNames.MULTI_DISPATCH,
            PropertyNames.LITE_TOPIC);

    private final SiteQueues old;
    private final SiteQueues own;
    private final MirrorTimer timer;
    private final Consumer<String> notes;
    private final SortedMap<String, Long> copied = new TreeMap<>();
    private final Tuning tuning;
    /// The new cluster's topics when copying began, by topic and broker name.
    private final Map<String, Map<String, TopicConfig>> existing = new TreeMap<>();

    /// Creates a copier from the old cluster to the new one, `own`. The clusters may share name servers, so `ours`
    /// lists the new cluster's broker names to tell them apart.
    public DeadLetterCopier(
            MirrorSite old,
            MirrorSite own,
            Set<String> ours,
            MirrorTimer timer,
            Consumer<String> notes,
            Tuning tuning) {
        this.tuning = tuning;
        this.old = new SiteQueues(SiteCalls.toAllBut(ours, old), GROUP, new SharedPages(tuning), timer, tuning);
        this.own = new SiteQueues(new SiteCalls(own), GROUP, new SharedPages(tuning), timer, tuning);
        this.timer = timer;
        this.notes = notes;
    }

    /// Completes with the number copied for each consumer group, or fails with a `SiteException`.
    public CompletableFuture<SortedMap<String, Long>> run() {
        return withRetries(new SiteCatalog(own.calls())::topics)
                .thenAccept(existing::putAll)
                .thenCompose(_ -> withRetries(new SiteCatalog(old.calls())::topics))
                .thenCompose(topics -> Steps.inTurn(
                        topics.values().stream()
                                .flatMap(byBroker -> byBroker.entrySet().stream())
                                .filter(topic ->
                                        Names.isDeadLetterTopic(topic.getValue().name()))
                                .toList(),
                        topic -> copyTopic(topic.getKey(), topic.getValue())))
                .thenApply(_ -> copied);
    }

    private CompletableFuture<Void> copyTopic(String broker, TopicConfig topic) {
        var queues = IntStream.range(0, Math.max(topic.readQueues(), topic.writeQueues()))
                .mapToObj(id -> new MessageQueue(topic.name(), broker, id))
                .toList();
        return Steps.inTurn(
                queues,
                queue -> withRetries(() -> uncopied(queue)).thenCompose(left -> {
                    if (left.begin() >= left.end()) return Steps.done();
                    notes.accept("copying " + (left.end() - left.begin()) + " of " + queue.topic() + " from " + broker
                            + " ...");
                    return withRetries(() -> prepare(broker, topic))
                            .thenCompose(to -> copyRange(queue, left.begin(), left.end(), to));
                }));
    }

    /// Returns the first offset to copy, which is normally the copier's committed offset. If that is beyond the
    /// end, the queue has lost messages and may have reused offsets, so copying restarts from the beginning.
    public static long firstUncopied(long committed, long minOffset, long maxOffset) {
        return committed > maxOffset ? minOffset : Math.max(minOffset, committed);
    }

    /// Returns the range of offsets still to copy. A committed offset beyond the queue's end means that the queue
    /// was truncated. It is reset immediately, because it would look valid again once the queue grows.
    private CompletableFuture<SiteQueues.Extent> uncopied(MessageQueue queue) {
        return old.committed(GROUP, queue)
                .thenCompose(committed -> old.extent(queue).thenCompose(extent -> {
                    long first = firstUncopied(committed, extent.begin(), extent.end());
                    var reset = first < committed ? old.commit(GROUP, queue, first) : Steps.done();
                    return reset.thenApply(_ -> new SiteQueues.Extent(first, extent.end()));
                }));
    }

    /// Creates the destination topic if necessary, and returns the queue for the copies. Also makes the source
    /// topic readable, which it is not in early versions of RocketMQ.
    private CompletableFuture<MessageQueue> prepare(String broker, TopicConfig topic) {
        var access = ConfigPatch.NONE.with(ConfigPatch.READ_WRITE, Permission.READ_WRITE);
        var readable = Permission.isReadable(topic.permission())
                ? Steps.done()
                : new SiteEdits(old.calls())
                        .apply(new Edit.PutTopic(topic, access, Edit.Mode.ALTER, BrokerSelection.of(broker)));
        return readable.thenCompose(_ -> own.calls().brokerNames()).thenCompose(brokers -> {
            var to = new MessageQueue(topic.name(), brokers.getFirst(), 0);
            if (existing.getOrDefault(to.topic(), Map.of()).containsKey(to.brokerName())) return completedFuture(to);
            var creation = new Edit.PutTopic(
                    TopicConfig.of(to.topic(), 1, Permission.READ_WRITE),
                    ConfigPatch.NONE,
                    Edit.Mode.CREATE_IF_MISSING,
                    BrokerSelection.of(to.brokerName()));
            return new SiteEdits(own.calls()).apply(creation).thenApply(_ -> to);
        });
    }

    private CompletableFuture<Void> copyRange(MessageQueue from, long begin, long end, MessageQueue to) {
        long[] at = {begin};
        return Steps.repeatWhile(
                () -> at[0] < end,
                () -> withRetries(() -> page(from, at[0]))
                        .thenCompose(page -> Steps.inTurn(page.messages(), message -> send(message, to))
                                .thenCompose(_ -> withRetries(() -> old.commit(GROUP, from, page.nextOffset()))))
                        .thenAccept(next -> at[0] = next));
    }

    private CompletableFuture<SiteQueues.Pulled> page(MessageQueue queue, long offset) {
        return old.read(queue, offset, tuning.get(PAGE_MESSAGES)).thenApply(page -> {
            if (page.nextOffset() > offset) return page;
            throw new SiteException(
                    SiteException.Kind.BUSY,
                    "offset " + offset + " of " + MirrorParts.text(queue) + " is not readable");
        });
    }

    private CompletableFuture<Long> send(StoredMessage message, MessageQueue to) {
        var properties = message.properties().edit();
        REMOVED_PROPERTIES.forEach(properties::remove);
        var copy = new Request.Send(
                Names.OPERATOR_PRODUCER,
                to.topic(),
                Names.TEMPLATE_TOPIC,
                1,
                to.queueId(),
                CopyBatch.compression(message),
                message.bornTimestamp(),
                message.flag(),
                properties.build(),
                message.reconsumeTimes(),
                OptionalInt.empty(),
                false,
                message.body());
        return withRetries(() -> own.send(to.brokerName(), copy))
                .thenApply(_ -> copied.merge(Names.groupOf(to.topic()).orElse(to.topic()), 1L, Long::sum));
    }

    private <T> CompletableFuture<T> withRetries(Supplier<CompletableFuture<T>> call) {
        return Steps.withRetries(timer, call);
    }
}
