// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.topic;

import io.trijet.cluster.config.Limit;
import io.trijet.controller.edit.EditPlanner;
import io.trijet.controller.edit.PendingDeletions;
import io.trijet.controller.topic.TopicAdministration;
import io.trijet.dispatch.route.RequestRouter;
import io.trijet.environment.MemoryAccount;
import io.trijet.environment.MemoryHolder;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.TopicConfig;
import io.trijet.protocol.name.Names;
import io.trijet.replication.FeatureLevel;
import io.trijet.shard.ShardContext;
import io.trijet.shard.append.AppendListener;
import io.trijet.shard.leader.ShardLeadership;
import io.trijet.shard.request.Exchange;
import io.trijet.shard.request.RequestRoom;
import io.trijet.shard.request.WaitQueue;
import io.trijet.shard.state.Catalog;
import io.trijet.shard.state.SharedCatalog;
import io.trijet.shard.state.StateMachine;
import io.trijet.shard.topic.BrokerTopics;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Creates missing topics for this shard's messages. Topics are in the first shard's log, so that shard's leader
/// creates them, wherever it is; waiting requests resume once this node knows that the topics are committed.
///
/// Owned by the shard's lane. Bounded by the node's capacity for parked requests, and in time by the request budget: a
/// message that has waited longer is never stored, because its sender may have given up.
public final class TopicCreator {

    /// A request that waits for its topic to be created.
    private record Waiter(String topic, Exchange exchange, Runnable then) {}

    /// A topic creation in progress.
    private static final class PendingCreation {
        boolean isCreated;
    }

    /// The shard components used to look up and create topics.
    public record Parts(
            ShardLeadership leadership,
            StateMachine machine,
            FeatureLevel level,
            Supplier<? extends Catalog> catalog,
            BrokerTopics topics,
            RequestRouter router,
            RequestRoom parked) {}

    private final ShardContext context;
    private final Parts parts;
    private final PendingDeletions deletions;
    private final Map<String, PendingCreation> creations = new HashMap<>();
    private final WaitQueue<String, Waiter> waiters;
    private final MemoryAccount memory;

    /// Creates an instance. Shards other than the first learn from `shared` that a topic has been created.
    public TopicCreator(ShardContext context, Parts parts, SharedCatalog shared, PendingDeletions deletions) {
        this.context = context;
        this.parts = parts;
        this.deletions = deletions;
        waiters = new WaitQueue<>(context, parts.parked, new Departing());
        memory = context.account(MemoryHolder.HANDLED_REQUESTS);
        if (!context.isFirst()) shared.listen(() -> context.lane().post(this::resumeWaiters));
    }

    /// Returns true if this shard can create the topic directly in its own log. Only the first shard can, and only
    /// if the topic is not being deleted.
    public boolean isHere(String topic) {
        return context.isFirst() && !deletions.hasTopic(topic);
    }

    /// Returns whether the topic may be created on this shard. False for a FIFO topic that exists on other shards,
    /// because adding queues would remap its keys.
    public boolean mayCreate(String topic) {
        return !TopicConfig.isAnyFifo(onEach(topic).values());
    }

    private SortedMap<String, TopicConfig> onEach(String topic) {
        return parts.catalog.get().topicOnEach(context.config().shards(), topic);
    }

    /// Creates the topic in this shard's log, or returns an error if the replicas lack the memory for it. Valid
    /// only on the first shard, which stores all topics.
    public Optional<Response> createHere(TopicConfig topic) {
        var records = EditPlanner.autoCreate(context.config(), parts.machine.state(), parts.level, List.of(topic));
        var admission = parts.machine.admission();
        if (!admission.admits(records))
            return Optional.of(Response.reject(ResponseCode.SYSTEM_BUSY, admission.reject()));
        for (var record : records) parts.machine.propose(record, AppendListener.NOBODY);
        return Optional.empty();
    }

    /// Requests the topic's creation and runs `then` once it can be used; on failure, ends the exchange. `then` keeps a
    /// message of `bytes`, which is not the request's own body if that is a send-back.
    public void create(TopicConfig topic, long bytes, Exchange exchange, Runnable then) {
        long moreBytes = bytes - exchange.request().body().byteSize();
        if (moreBytes > 0) {
            if (!memory.admits(moreBytes)) {
                exchange.abandon(memory.reject());
                return;
            }
            exchange.retainIn(memory).set(moreBytes);
        }
        long deadlineNanos = context.clock().nanos() + context.config().limits().get(Limit.REQUEST_BUDGET);
        var rejection = waiters.add(topic.name(), exchange, deadlineNanos, new Waiter(topic.name(), exchange, then));
        // An asynchronous producer retries after a closed connection, but not after an error.
        if (rejection.isPresent())
            exchange.abandon(Objects.requireNonNull(rejection.get().remark()));
        if (rejection.isPresent() || creations.containsKey(topic.name())) return;
        var creation = new PendingCreation();
        creations.put(topic.name(), creation);
        requestCreation(topic, creation, exchange);
    }

    private void requestCreation(TopicConfig topic, PendingCreation creation, Exchange exchange) {
        var fields = Fields.builder()
                .add("topic", topic.name())
                .add("defaultTopic", Names.TEMPLATE_TOPIC)
                .add("readQueueNums", topic.readQueues())
                .add("writeQueueNums", topic.writeQueues())
                .add("perm", topic.permission())
                .add("topicFilterType", "SINGLE_TAG")
                .add("topicSysFlag", topic.sysFlag())
                .add("order", topic.ordered())
                .add(TopicAdministration.IF_MISSING, true)
                .build();
        var remote = exchange.connection().remote();
        parts.router.send(
                0,
                RequestCode.UPDATE_AND_CREATE_TOPIC,
                fields,
                remote,
                context.lane(),
                answer -> onResponse(topic.name(), creation, answer));
    }

    private void onResponse(String topic, PendingCreation creation, Optional<Frame> answer) {
        if (answer.isPresent() && answer.get().code() == ResponseCode.SUCCESS) {
            creation.isCreated = true;
            resumeWaiters();
            return;
        }
        if (creations.get(topic) != creation) return;
        end(topic, waiter -> {
            if (answer.isEmpty()) abandon(topic, waiter.exchange);
            else reject(topic, answer.get(), waiter.exchange);
        });
    }

    private void end(String topic, Consumer<Waiter> next) {
        creations.remove(topic);
        long mark = waiters.mark();
        for (var each = waiters.takeFirst(topic, mark); each.isPresent(); each = waiters.takeFirst(topic, mark))
            next.accept(each.get());
    }

    private static void reject(String topic, Frame answer, Exchange exchange) {
        int code = saysStored(answer.code()) ? ResponseCode.SERVICE_NOT_AVAILABLE : answer.code();
        exchange.reject(code, "topic " + topic + " could not be created: " + answer.remark());
    }

    /// Returns true for the error codes that a producer would interpret as "message stored".
    private static boolean saysStored(int code) {
        return code == ResponseCode.FLUSH_DISK_TIMEOUT
                || code == ResponseCode.SLAVE_NOT_AVAILABLE
                || code == ResponseCode.FLUSH_SLAVE_TIMEOUT;
    }

    private static void abandon(String topic, Exchange exchange) {
        exchange.abandon("it is unknown whether topic " + topic + " was created");
    }

    private void resumeWaiters() {
        for (var name : List.copyOf(creations.keySet())) {
            var creation = creations.get(name);
            if (creation == null || !creation.isCreated || parts.topics.find(name) == null) continue;
            end(name, waiter -> {
                if (parts.leadership.isHere()) waiter.exchange.guard(waiter.then);
                else waiter.exchange.abandon("leadership was lost while topic " + name + " was being created");
            });
        }
    }

    /// Forgets a creation once nobody waits for it, so that the next request asks again.
    private final class Departing implements WaitQueue.Listener<Waiter> {
        @Override
        public void expired(Waiter waiter) {
            ended(waiter);
            abandon(waiter.topic, waiter.exchange);
        }

        @Override
        public void ended(Waiter waiter) {
            if (!waiters.anyAt(waiter.topic)) creations.remove(waiter.topic);
        }
    }
}
