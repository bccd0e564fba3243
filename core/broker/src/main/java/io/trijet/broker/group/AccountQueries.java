// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.group;

import io.trijet.dispatch.access.AccessControl;
import io.trijet.dispatch.client.SharedMemberships;
import io.trijet.environment.Tunable;
import io.trijet.protocol.AdminRequest;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.Account;
import io.trijet.protocol.body.Accounts;
import io.trijet.protocol.body.Drop;
import io.trijet.protocol.body.PendingReset;
import io.trijet.protocol.name.Names;
import io.trijet.replication.FeatureLevel;
import io.trijet.replication.Leadership;
import io.trijet.replication.Replication;
import io.trijet.shard.ShardContext;
import io.trijet.shard.account.ConsumedTopics;
import io.trijet.shard.account.OwedTopics;
import io.trijet.shard.account.ShardAccounts;
import io.trijet.shard.feature.Feature;
import io.trijet.shard.leader.ShardLeadership;
import io.trijet.shard.request.Exchange;
import io.trijet.shard.request.RequestHandlers;
import io.trijet.shard.state.BrokerState;
import io.trijet.shard.state.DropTable;
import io.trijet.shard.state.StateMachine;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/// Handles queries for the accounts of a consumer group or a topic. Owned by the shard's lane; read-only.
///
/// The leader combines a committed state with indexes that have caught up with it. A message that moves from a queue to
/// a timer or to the dead letters meanwhile may therefore be counted twice, but is never missed. A follower reports its
/// local state.
public final class AccountQueries implements Feature {
    private static final Tunable STEP_ACCOUNTS = new Tunable("AccountQueries.STEP_ACCOUNTS", 16, 1);

    /// The estimated heap size of one response row, including two copies of its JSON and excluding names.
    private static final int ROW_BYTES = 1024;

    /// The handler's dependencies. `accounts` takes a broker state and returns a view of the messages that each
    /// group has yet to consume.
    public record Parts(
            Replication replication,
            ShardLeadership leadership,
            StateMachine machine,
            SharedMemberships memberships,
            Function<BrokerState, ShardAccounts> accounts,
            FeatureLevel level,
            OffsetResets resets,
            AccessControl access) {}

    private record Subject(String group, String topic) {}

    private final ShardContext context;
    private final Parts parts;
    private final ConsumerOffsets offsets;
    private final ProgressMemory memory;

    public AccountQueries(ShardContext context, Parts parts, ConsumerOffsets offsets) {
        this.context = context;
        this.parts = parts;
        this.offsets = offsets;
        memory = new ProgressMemory(context);
    }

    @Override
    public void install(RequestHandlers handlers) {
        handlers.on(AdminRequest.DescribeAccounts.class, this::describe);
    }

    private void describe(AdminRequest.DescribeAccounts request, Exchange exchange) {
        if (request.group().isEmpty() && request.topic().isEmpty()) {
            exchange.reject(ResponseCode.INVALID_PARAMETER, "name a consumerGroup, a topic or both");
            return;
        }
        var reservation = memory.open(exchange);
        if (!reservation.growOrReject(ROW_BYTES)) return;
        Consumer<BrokerState> answer =
                state -> new Query(request, parts.accounts.apply(state), exchange).start(reservation);
        if (parts.replication.leadership() instanceof Leadership.Leading)
            offsets.readCommitted(
                    exchange, parts.machine::state, state -> whenIndexed(exchange, () -> answer.accept(state)));
        else answer.accept(parts.machine.state());
    }

    private void whenIndexed(Exchange exchange, Runnable then) {
        exchange.await(parts.leadership::whenCertain, then, ConsumerOffsets.whenDeposed(exchange));
    }

    /// Returns the topics that the group subscribes to, or none for a broadcasting group. Broadcasting consumers
    /// store their own offsets, so the broker cannot know their backlog.
    private Set<String> subscribedTopics(String group) {
        boolean isShared = !parts.memberships.isBroadcasting(group);
        return isShared ? parts.memberships.subscriptions(group).keySet() : Set.of();
    }

    private static long rowBytes(String group, String topic) {
        return ROW_BYTES + 4L * (group.length() + topic.length());
    }

    /// A query whose response is built in steps.
    private final class Query {
        private final AdminRequest.DescribeAccounts request;
        private final ShardAccounts source;
        private final Exchange exchange;
        private final Predicate<String> isVisible;
        private final ArrayDeque<Subject> left = new ArrayDeque<>();
        private final List<Account> accounts = new ArrayList<>();
        private final SortedMap<DropTable.Key, Drop> drops = new TreeMap<>();
        private final List<PendingReset> resets = new ArrayList<>();
        private boolean omitsGroups;

        Query(AdminRequest.DescribeAccounts request, ShardAccounts source, Exchange exchange) {
            this.request = request;
            this.source = source;
            this.exchange = exchange;
            // Access to a group that the request names has already been authorized.
            isVisible = request.group().isPresent() ? _ -> true : parts.access.visibleGroups(exchange.request());
        }

        void start(ProgressMemory.Reservation reservation) {
            var topics = request.topic()
                    .map(Set::of)
                    .orElseGet(() -> topicsOf(request.group().orElseThrow()));
            var groups = request.group()
                    .map(Set::of)
                    .orElseGet(() -> groupsOf(request.topic().orElseThrow()));
            for (var group : groups) for (var topic : topics) left.add(new Subject(group, topic));
            if (request.group().isEmpty())
                accounts.add(source.ofAnyGroup(request.topic().orElseThrow()));
            addTotals(topics);
            long bytes = 0;
            for (var subject : left) bytes += rowBytes(subject.group, subject.topic);
            for (var drop : drops.values()) bytes += rowBytes(drop.group(), drop.topic());
            if (reservation.growOrReject(bytes)) step(reservation);
        }

        private Set<String> topicsOf(String group) {
            var topics = source.topicsOf(group);
            for (var topic : subscribedTopics(group)) if (!topic.equals(Names.retryTopic(group))) topics.add(topic);
            return topics;
        }

        private Set<String> groupsOf(String topic) {
            var groups = ConsumedTopics.groupsOf(source.state(), topic);
            for (var group : parts.memberships.groups())
                if (subscribedTopics(group).contains(topic)) groups.add(group);
            return groups;
        }

        /// Adds the dropped-message totals that match the request. A group's totals may include deleted topics.
        private void addTotals(Set<String> topics) {
            for (var drop : source.state().drops()) {
                boolean isOfGroup = request.group().map(drop.group()::equals).orElse(true);
                boolean isOfTopic = drop.topic().equals(Drop.ANY) || topics.contains(drop.topic());
                boolean concerns = isOfGroup
                        ? isOfTopic || request.topic().isEmpty()
                        : isOfTopic && drop.group().equals(Drop.ANY);
                if (concerns && (drop.group().equals(Drop.ANY) || isVisible.test(drop.group())))
                    drops.put(DropTable.Key.of(drop), drop);
            }
        }

        private void step(ProgressMemory.Reservation reservation) {
            for (int i = 0; i < context.tuned(STEP_ACCOUNTS) && !left.isEmpty(); i++) {
                var subject = left.remove();
                if (!isVisible.test(subject.group)) {
                    omitsGroups = true;
                    continue;
                }
                add(subject);
                if (request.group().isPresent() && !addResets(subject, reservation)) return;
            }
            if (!left.isEmpty()) {
                exchange.yieldThen(() -> step(reservation));
                return;
            }
            boolean countsDrops = parts.level.current() >= FeatureLevel.ACCOUNTS;
            var body = new Accounts(
                    accounts, List.copyOf(drops.values()), resets, source.isComplete(), countsDrops, omitsGroups);
            exchange.answer(Response.ok(body.encode()));
        }

        /// Adds the pending offset resets of one group and topic. Returns false if the query was rejected for
        /// lack of memory.
        private boolean addResets(Subject subject, ProgressMemory.Reservation reservation) {
            var pending = parts.resets.pending(subject.group, subject.topic);
            resets.addAll(pending);
            return pending.isEmpty() || reservation.growOrReject(pending.size() * rowBytes("", subject.topic));
        }

        /// Adds what one group is owed of one topic. A request that names both also gets the account of a topic that
        /// the group has left, because a reset needs it.
        private void add(Subject subject) {
            var account = source.of(subject.group, subject.topic);
            var standing = source.standing(subject.group, subject.topic);
            boolean isNamed = request.group().isPresent() && request.topic().isPresent();
            if (isNamed && standing != OwedTopics.Standing.BROADCAST) accounts.add(account);
            else source.owedPart(account).ifPresent(accounts::add);
            var expired = source.uncounted(subject.group, subject.topic);
            if (standing.countsExpiry() && expired.count() > 0)
                drops.merge(
                        DropTable.Key.of(expired), expired.at(context.clock().wallMillis()), Drop::plus);
        }
    }
}
