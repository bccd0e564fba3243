// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.group;

import io.trijet.controller.group.SubscriptionGroups;
import io.trijet.dispatch.client.SharedMemberships;
import io.trijet.dispatch.route.ClientAddresses;
import io.trijet.environment.Tunable;
import io.trijet.protocol.AdminRequest;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.GroupSubscription;
import io.trijet.protocol.body.JsonBody;
import io.trijet.protocol.body.NameList;
import io.trijet.protocol.json.StepwiseEncoder;
import io.trijet.replication.Leadership;
import io.trijet.replication.Replication;
import io.trijet.shard.ShardContext;
import io.trijet.shard.account.OwedTopics;
import io.trijet.shard.feature.Feature;
import io.trijet.shard.log.StoreTimes;
import io.trijet.shard.request.Exchange;
import io.trijet.shard.request.RequestHandlers;
import io.trijet.shard.request.RequestSteps;
import io.trijet.shard.state.StateMachine;
import io.trijet.shard.statistics.TrafficStatistics;
import io.trijet.shard.topic.BrokerTopics;
import io.trijet.storage.index.ConsumeQueues;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Handles tools' queries for the progress of consumer groups in this shard's queues.
///
/// Owned by the shard's lane; read-only. A follower reports its own state, which may lag behind the leader's.
public final class GroupProgress implements Feature {
    private static final Logger LOG = LoggerFactory.getLogger(GroupProgress.class);

    private static final Tunable VALUES_PER_STEP = new Tunable("GroupProgress.VALUES_PER_STEP", 10_000, 8);

    /// Parts of the shard that progress is read from.
    public record Sources(
            SharedMemberships memberships,
            StateMachine machine,
            BrokerTopics topics,
            SubscriptionGroups groups,
            ConsumeQueues queues,
            StoreTimes times,
            TrafficStatistics statistics,
            OwedTopics owed) {}

    private final ShardContext context;
    private final Replication replication;
    private final Sources sources;
    private final String node;
    private final String address;
    private final SharedMemberships memberships;
    private final ConsumerOffsets offsets;
    private final StateMachine machine;
    private final ProgressReader reader;
    private final ProgressMemory memory;

    public GroupProgress(
            ShardContext context,
            ClientAddresses addresses,
            Replication replication,
            Sources sources,
            ConsumerOffsets offsets) {
        this.context = context;
        this.replication = replication;
        this.sources = sources;
        this.offsets = offsets;
        var self = context.config().self();
        node = self.name();
        address = addresses.of(self, context.number()).toString();
        memberships = sources.memberships;
        machine = sources.machine;
        reader = new ProgressReader(context, sources, offsets);
        memory = new ProgressMemory(context);
    }

    @Override
    public void install(RequestHandlers handlers) {
        handlers.on(AdminRequest.GroupsOfTopic.class, this::groupsOfTopic);
        handlers.on(
                AdminRequest.TopicsOfGroup.class,
                (request, exchange) ->
                        exchange.answer(Response.ok(NameList.topics(List.copyOf(reader.topicsOf(request.group())))
                                .encode())));
        handlers.on(AdminRequest.DescribeConsumeStats.class, this::stats);
        handlers.on(AdminRequest.DescribeAllConsumeStats.class, this::allStats);
        handlers.on(AdminRequest.DescribeConsumeTimes.class, this::times);
        handlers.on(AdminRequest.SubscriptionOf.class, this::subscription);
    }

    private void groupsOfTopic(AdminRequest.GroupsOfTopic request, Exchange exchange) {
        var found = new TreeSet<String>();
        for (var group : memberships.groups()) {
            if (memberships.subscriptions(group).containsKey(request.topic())) found.add(group);
        }
        for (var group : machine.state().groupsWithOffsets()) {
            boolean consumed = machine.state().offsetsOf(group).keySet().stream()
                    .anyMatch(queue -> queue.topic().equals(request.topic()));
            if (consumed) found.add(group);
        }
        exchange.answer(Response.ok(NameList.groups(List.copyOf(found)).encode()));
    }

    private void stats(AdminRequest.DescribeConsumeStats request, Exchange exchange) {
        Collection<String> asked = request.topics().isEmpty() ? reader.topicsOf(request.group()) : request.topics();
        if (!memory.open(exchange).growOrReject(reader.heapBytes(asked))) return;
        reader.progress(request.group(), asked, stepsOf(exchange), found -> respondWhenSafe(exchange, found));
    }

    /// Sends the response. A leader first waits until the offsets that were read cannot be reverted.
    private void respondWhenSafe(Exchange exchange, JsonBody body) {
        if (isLeading()) offsets.readCommitted(exchange, () -> body, safe -> respond(exchange, safe));
        else respond(exchange, body);
    }

    private void allStats(AdminRequest.DescribeAllConsumeStats request, Exchange exchange) {
        var groups = new TreeSet<>(machine.state().groupsWithOffsets());
        groups.addAll(memberships.groups());
        var reservation = memory.open(exchange);
        if (!reservation.growOrReject((long) Long.BYTES * groups.size())) return;
        new ProgressCollector(
                        reader,
                        reservation,
                        stepsOf(exchange),
                        groups,
                        topic -> !request.orderedOnly() || isOrdered(topic))
                .gather(address, found -> respondWhenSafe(exchange, found), exchange::answer);
    }

    private boolean isOrdered(String name) {
        var topic = sources.topics.find(name);
        return topic != null && topic.ordered();
    }

    private void times(AdminRequest.DescribeConsumeTimes request, Exchange exchange) {
        var topic = sources.topics.find(request.topic());
        if (topic == null)
            exchange.reject(ResponseCode.TOPIC_NOT_EXIST, "topic " + request.topic() + " does not exist");
        else if (memory.open(exchange).growOrReject(reader.heapBytes(topic.name(), topic.writeQueues())))
            reader.times(request.group(), topic, stepsOf(exchange), found -> respond(exchange, found));
    }

    private void subscription(AdminRequest.SubscriptionOf request, Exchange exchange) {
        var wanted = memberships.subscriptions(request.group()).get(request.topic());
        var body = new GroupSubscription(request.group(), request.topic(), Optional.ofNullable(wanted));
        exchange.answer(Response.ok(body.encode()));
    }

    private boolean isLeading() {
        return replication.leadership() instanceof Leadership.Leading;
    }

    private void respond(Exchange exchange, JsonBody body) {
        respondInSteps(exchange, new StepwiseEncoder(body.toJson()));
    }

    /// Encodes the response in steps and sends it. Encoding 50,000 queues at once can exceed an election timeout.
    private void respondInSteps(Exchange exchange, StepwiseEncoder body) {
        if (body.writeValues(context.tuned(VALUES_PER_STEP))) exchange.answer(Response.ok(body.finish()));
        else exchange.yieldThen(() -> respondInSteps(exchange, body));
    }

    private RequestSteps stepsOf(Exchange exchange) {
        return exchange.steps().whenUnreadable(e -> {
            LOG.error("node={} progress cannot be read: {}", node, e.getMessage());
            exchange.reject(ResponseCode.SYSTEM_ERROR, "progress cannot be read: " + e.getMessage());
        });
    }
}
