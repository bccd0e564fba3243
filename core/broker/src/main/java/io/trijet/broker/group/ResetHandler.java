// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.group;

import io.trijet.controller.group.SubscriptionGroups;
import io.trijet.protocol.CatalogRequest;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.MessageQueue;
import io.trijet.protocol.body.QueueOffsets;
import io.trijet.shard.ShardContext;
import io.trijet.shard.feature.Feature;
import io.trijet.shard.log.StoreTimes;
import io.trijet.shard.request.Exchange;
import io.trijet.shard.request.RequestHandlers;
import io.trijet.shard.state.StateChange;
import io.trijet.shard.state.StateChange.GroupOffset;
import io.trijet.shard.state.StateMachine;
import io.trijet.shard.state.StateProposals;
import io.trijet.shard.topic.BrokerTopics;
import io.trijet.storage.index.ConsumeQueues;
import io.trijet.storage.index.QueueKey;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Resets a group's offsets for an operator: each queue's offset is logged, and `OffsetResets` enforces it. Owned by
/// the shard's lane.
public final class ResetHandler implements Feature {
    private static final Logger LOG = LoggerFactory.getLogger(ResetHandler.class);
    /// The timestamp that denotes the end of the queue in a reset request (222).
    private static final long END = -1;

    /// The heap size of the search in one queue.
    private static final long SEARCH_BYTES = 100;

    private final ShardContext context;
    private final OffsetRequests requests;
    private final BrokerTopics topics;
    private final SubscriptionGroups groups;
    private final ConsumeQueues queues;
    private final StoreTimes times;
    private final StateMachine machine;
    private final StateProposals changes;
    private final OffsetResets resets;

    /// The resets that are still searching for their time, in arrival order.
    private final Map<Exchange, CatalogRequest.ResetOffset> searching = new LinkedHashMap<>();

    public ResetHandler(
            ShardContext context,
            OffsetRequests requests,
            BrokerTopics topics,
            SubscriptionGroups groups,
            ConsumeQueues queues,
            StoreTimes times,
            StateMachine machine,
            StateProposals changes,
            OffsetResets resets) {
        this.context = context;
        this.requests = requests;
        this.topics = topics;
        this.groups = groups;
        this.queues = queues;
        this.times = times;
        this.machine = machine;
        this.changes = changes;
        this.resets = resets;
    }

    @Override
    public void install(RequestHandlers handlers) {
        handlers.on(CatalogRequest.ResetOffset.class, this::reset);
    }

    private void reset(CatalogRequest.ResetOffset request, Exchange exchange) {
        var selected = queuesOrReject(request, exchange);
        if (selected.isEmpty()) return;
        if (request.offset().isEmpty() && request.timestamp() != END) {
            search(request, selected.get(), exchange);
            return;
        }
        long wanted = request.offset().orElse(Long.MAX_VALUE);
        var targets = selected.get().stream()
                .map(queue -> new GroupOffset(
                        request.group(), queue, Math.clamp(wanted, queues.minOffset(queue), queues.maxOffset(queue))))
                .toList();
        propose(request, targets, exchange);
    }

    /// Returns the queues to reset. Rejects the request and returns empty if its group, topic or queue does not
    /// exist, or if the queue is not readable.
    private Optional<List<QueueKey>> queuesOrReject(CatalogRequest.ResetOffset request, Exchange exchange) {
        var topic = topics.find(request.topic());
        if (!groups.exists(request.group())) {
            exchange.reject(
                    ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST, "subscription group does not exist: " + request.group());
        } else if (topic == null) {
            exchange.reject(ResponseCode.TOPIC_NOT_EXIST, "topic does not exist: " + request.topic());
        } else if (request.queueId().orElse(-1) >= topic.readQueues()) {
            exchange.reject(
                    ResponseCode.INVALID_PARAMETER,
                    "queue " + request.queueId().orElseThrow() + " of topic " + request.topic()
                            + " does not exist for consumers: choose one below readQueueNums, " + topic.readQueues());
        } else if (request.queueId().isEmpty()
                || requests.exists(request.topic(), request.queueId().getAsInt(), exchange)) {
            return Optional.of(IntStream.range(0, topic.readQueues())
                    .filter(queueId -> request.queueId().orElse(queueId) == queueId)
                    .mapToObj(queueId -> new QueueKey(request.topic(), queueId))
                    .toList());
        }
        return Optional.empty();
    }

    private void search(CatalogRequest.ResetOffset request, List<QueueKey> selected, Exchange exchange) {
        searching.put(exchange, request);
        exchange.whenEnded(() -> searching.remove(exchange));
        var searches = selected.stream()
                .map(queue -> times.firstFrom(queue, request.timestamp()))
                .toList();
        requests.reading(
                        exchange,
                        new QueueKey(request.topic(), request.queueId().orElse(0)))
                .retaining(() -> SEARCH_BYTES * searches.size())
                .readEach(searches, StoreTimes.Search::offset, () -> searched(request, searches, exchange));
    }

    private void searched(CatalogRequest.ResetOffset request, List<StoreTimes.Search> searches, Exchange exchange)
            throws IOException {
        var selected = queuesOrReject(request, exchange);
        if (selected.isEmpty()) return;
        if (selected.get().size() != searches.size()) {
            exchange.reject(ResponseCode.SYSTEM_BUSY, "the topic's queues changed during the reset; try again");
            return;
        }
        var targets = new ArrayList<GroupOffset>();
        for (var search : searches) targets.add(new GroupOffset(request.group(), search.queue(), search.offset()));
        propose(request, targets, exchange);
    }

    private void propose(CatalogRequest.ResetOffset request, List<GroupOffset> targets, Exchange exchange) {
        var fault = machine.resetFault(
                request.group(), targets.stream().map(GroupOffset::queue).toList());
        if (exchange.rejectIfPresent(fault)) return;
        rejectOvertaken(request, exchange);
        searching.remove(exchange);
        boolean isProposed = changes.proposeIgnoringBudget(
                List.of(new StateChange.OffsetsReset(targets)),
                exchange,
                Response.ok(table(targets).encode()));
        if (!isProposed) return;
        LOG.info("node={} offsets reset: {}", context.config().self(), targets);
        for (var target : targets) resets.proposed(target.group(), target.queue());
    }

    /// Rejects the earlier resets of the same queues that are still searching, because they would undo this one.
    private void rejectOvertaken(CatalogRequest.ResetOffset request, Exchange exchange) {
        var overtaken = searching.entrySet().stream()
                .takeWhile(other -> other.getKey() != exchange)
                .filter(earlier -> overlap(earlier.getValue(), request))
                .map(Map.Entry::getKey)
                .toList();
        for (var earlier : overtaken)
            earlier.reject(ResponseCode.SYSTEM_ERROR, "nothing was reset: a later reset has overtaken this one");
    }

    private static boolean overlap(CatalogRequest.ResetOffset one, CatalogRequest.ResetOffset other) {
        return one.group().equals(other.group())
                && one.topic().equals(other.topic())
                && (one.queueId().isEmpty()
                        || other.queueId().isEmpty()
                        || one.queueId().equals(other.queueId()));
    }

    private QueueOffsets table(List<GroupOffset> targets) {
        var table = new TreeMap<MessageQueue, Long>();
        for (var target : targets) {
            var queue = target.queue();
            table.put(new MessageQueue(queue.topic(), context.name(), queue.queueId()), target.queueOffset());
        }
        return new QueueOffsets(table);
    }
}
