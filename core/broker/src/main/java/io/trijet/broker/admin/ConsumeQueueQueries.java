// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.admin;

import io.trijet.dispatch.client.SharedMemberships;
import io.trijet.environment.CachedReads;
import io.trijet.environment.ReadPriority;
import io.trijet.environment.Tunable;
import io.trijet.protocol.AdminRequest;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.QueueContents;
import io.trijet.protocol.body.Subscription;
import io.trijet.shard.feature.Feature;
import io.trijet.shard.message.MessageWriter;
import io.trijet.shard.request.Exchange;
import io.trijet.shard.request.RequestHandlers;
import io.trijet.shard.topic.BrokerTopics;
import io.trijet.storage.index.ConsumeQueues;
import io.trijet.storage.index.QueueEntry;
import io.trijet.storage.index.QueueKey;
import java.util.ArrayList;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Handles queries for the entries of a consume queue (321: `queryCq`). Owned by the shard's lane.
public final class ConsumeQueueQueries implements Feature {
    /// The maximum number of entries in one response.
    static final int MAX_ENTRIES = 1000;
    /// The estimated heap size of a `QueueEntry` in a list.
    private static final long ENTRY_BYTES = 48;

    private static final Tunable READ_AHEAD_BYTES = new Tunable("ConsumeQueueQueries.READ_AHEAD_BYTES", 32 << 10, 0);

    private final ConsumeQueues queues;
    private final BrokerTopics topics;
    private final SharedMemberships memberships;
    private final MessageWriter messages;

    public ConsumeQueueQueries(
            ConsumeQueues queues, BrokerTopics topics, SharedMemberships memberships, MessageWriter messages) {
        this.queues = queues;
        this.topics = topics;
        this.memberships = memberships;
        this.messages = messages;
    }

    @Override
    public void install(RequestHandlers handlers) {
        handlers.on(AdminRequest.DescribeQueue.class, this::describe);
    }

    private void describe(AdminRequest.DescribeQueue request, Exchange exchange) {
        var topic = topics.find(request.topic());
        boolean exists = topic != null
                && request.queueId() >= 0
                && request.queueId() < Math.max(topic.readQueues(), topic.writeQueues());
        if (!exists) {
            exchange.reject(
                    ResponseCode.SYSTEM_ERROR,
                    "queue " + request.queueId() + " does not exist in topic " + request.topic());
            return;
        }
        var wanted = request.group().flatMap(group -> Optional.ofNullable(wantedBy(group, request.topic())));
        var queue = new QueueKey(request.topic(), request.queueId());
        int count = Math.clamp(request.maxMessages(), 0, MAX_ENTRIES);
        var found = new ArrayList<QueueEntry>();
        var steps = exchange.steps().retaining(() -> ENTRY_BYTES * found.size());
        steps.readAhead(ReadPriority.CLIENT, READ_AHEAD_BYTES).run(() -> {
            CachedReads.attemptStep(() -> queues.addEntries(queue, request.firstOffset(), count, found));
            var entries = found.stream()
                    .map(entry -> entry(entry, wanted.orElse(null)))
                    .toList();
            var body = new QueueContents(
                    queues.minOffset(queue), queues.maxOffset(queue), entries, wanted, filter(request));
            exchange.answer(Response.ok(body.encode()));
        });
    }

    private @Nullable Subscription wantedBy(String group, String topic) {
        return memberships.subscriptions(group).get(topic);
    }

    private Optional<String> filter(AdminRequest.DescribeQueue request) {
        return request.group()
                .filter(group -> wantedBy(group, request.topic()) == null)
                .map(group -> "no member of group " + group + " that subscribes to " + request.topic() + " is online");
    }

    private QueueContents.Entry entry(QueueEntry entry, @Nullable Subscription wanted) {
        boolean matches = wanted != null && wanted.matches(entry.tagHash());
        return new QueueContents.Entry(
                messages.physicalOffset(entry.position()), entry.size(), entry.tagHash(), matches);
    }
}
