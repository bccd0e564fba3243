// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.group;

import io.trijet.controller.group.SubscriptionGroups;
import io.trijet.protocol.CatalogRequest;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.MessageQueue;
import io.trijet.protocol.body.QueueOffsets;
import io.trijet.protocol.body.TopicConfig;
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
import java.util.List;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Resets a group's offsets for an operator: each queue's offset is logged, and `OffsetResets` enforces it. Owned by
/// the shard's lane.
public final class ResetHandler implements Feature {
    private static final Logger LOG = LoggerFactory.getLogger(ResetHandler.class);
    /// The timestamp that denotes the end of the queue in a reset request (222).
    private static final long END = -1;

    private final ShardContext context;
    private final OffsetRequests requests;
    private final BrokerTopics topics;
    private final SubscriptionGroups groups;
    private final ConsumeQueues queues;
    private final StoreTimes times;
    private final StateMachine machine;
    private final StateProposals changes;
    private final OffsetResets resets;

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
        var topic = topics.find(request.topic());
        if (!groups.exists(request.group())) {
            exchange.reject(
                    ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST, "subscription group does not exist: " + request.group());
        } else if (topic == null) {
            exchange.reject(ResponseCode.TOPIC_NOT_EXIST, "topic does not exist: " + request.topic());
        } else if (request.queueId().isEmpty()
                || requests.exists(request.topic(), request.queueId().getAsInt(), exchange)) {
            requests.read(
                    exchange, new QueueKey(request.topic(), request.queueId().orElse(0)), () -> {
                        var targets = targets(request, topic);
                        var fault = machine.resetFault(
                                request.group(),
                                targets.stream().map(GroupOffset::queue).toList());
                        if (exchange.rejectIfPresent(ResponseCode.SYSTEM_BUSY, fault)) return;
                        LOG.info("node={} offsets reset: {}", context.config().self(), targets);
                        changes.proposeIgnoringBudget(
                                List.of(new StateChange.OffsetsReset(targets)),
                                exchange,
                                Response.ok(table(targets).encode()));
                        for (var target : targets) resets.proposed(target.group(), target.queue());
                    });
        }
    }

    private List<GroupOffset> targets(CatalogRequest.ResetOffset request, TopicConfig topic) throws IOException {
        var targets = new ArrayList<GroupOffset>();
        for (int queueId = 0; queueId < topic.readQueues(); queueId++) {
            if (request.queueId().isPresent() && request.queueId().getAsInt() != queueId) continue;
            var queue = new QueueKey(request.topic(), queueId);
            long target = request.offset().isPresent()
                    ? Math.clamp(request.offset().get(), queues.minOffset(queue), queues.maxOffset(queue))
                    : request.timestamp() == END
                            ? queues.maxOffset(queue)
                            : times.firstFrom(queue, request.timestamp());
            targets.add(new GroupOffset(request.group(), queue, target));
        }
        return targets;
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
