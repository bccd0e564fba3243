// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.protocol.body.ConsumeType;
import io.trijet.protocol.body.ConsumerRegistration;
import io.trijet.protocol.body.MessageModel;
import io.trijet.protocol.body.Subscription;
import io.trijet.protocol.name.Names;
import io.trijet.simulation.checker.QueueId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;

/// A process with a concurrent, ordered or lite pull consumer of a remoting client, which shares the queues with its
/// group's other members (RocketMQ: `RebalanceImpl`). Owned by the simulator's thread.
///
/// Another thread of the client renews the locks, so a renewal can meet an unlock. The model makes that frequent.
final class RemotingConsumerProcess implements ConsumerProcess, RemotingInstance.PushConsumer {
    private static final long FIRST_COMMIT_MILLIS = 10_000;
    private static final long COMMIT_MILLIS = 5_000;
    private static final long RENEWAL_MILLIS = 20_000;
    private static final long FIRST_PULL_MILLIS = 500;
    /// How long Go and Java 4.9 keep a queue whose offset the broker has rejected.
    private static final long MOVED_MILLIS = 10_000;

    private final RemotingInstance client;
    private final GroupChecks checks;
    private final GroupRequests requests;
    private final ConsumerSettings settings;
    private final List<String> topics;
    private final RebalanceTimer timer;
    private final RandomGenerator heartbeatLock;
    private final Map<QueueId, PulledQueue> owned = new TreeMap<>();
    /// The queues that the latest rebalance of each topic gave to this process.
    private final Map<String, List<QueueId>> allocated = new TreeMap<>();

    private final Map<String, Long> subscriptionVersions = new TreeMap<>();
    private OptionalLong stopNanos = OptionalLong.empty();
    private boolean isStopping;

    RemotingConsumerProcess(RemotingInstance client, GroupChecks checks, ConsumerSettings settings) {
        this.client = client;
        this.checks = checks;
        requests = new GroupRequests(client, checks.group, settings);
        this.settings = settings;
        topics = new ArrayList<>(settings.queueCounts().keySet());
        if (!settings.isLitePull()) topics.addFirst(Names.retryTopic(checks.group));
        heartbeatLock = client.world.random("heartbeat lock of " + client.id);
        timer = new RebalanceTimer(client, this::rebalance);
        for (var topic : topics) subscriptionVersions.put(topic, ClientRequests.wallMillis(client.world));
    }

    @Override
    public void start() {
        client.startConsumer(this);
        client.after(
                FIRST_COMMIT_MILLIS,
                () -> client.repeat(COMMIT_MILLIS, () -> owned.values().forEach(PulledQueue::commit)));
        if (settings.isLitePull())
            client.repeat(COMMIT_MILLIS, () -> owned.values().forEach(PulledQueue::storeConsumed));
        if (checks.isOrdered)
            client.every(
                    RENEWAL_MILLIS,
                    () -> RemotingInstance.inTurn(
                            client.shards, (shard, next) -> renew(ownedAt(shard), next), () -> {}));
    }

    @Override
    public ConsumerRegistration registration() {
        return new ConsumerRegistration(
                checks.group,
                settings.isLitePull() ? ConsumeType.CONSUME_ACTIVELY : ConsumeType.CONSUME_PASSIVELY,
                MessageModel.CLUSTERING,
                settings.registeredFrom(),
                topics.stream()
                        .map(topic -> settings.filter(topic).subscription(topic, subscriptionVersion(topic)))
                        .toList());
    }

    private long subscriptionVersion(String topic) {
        return subscriptionVersions.getOrDefault(topic, 0L);
    }

    @Override
    public boolean isConsuming() {
        return allocated.size() == topics.size() && allocated.values().stream().allMatch(owned.keySet()::containsAll);
    }

    @Override
    public List<QueueId> pulledQueues() {
        return isStopping || checks.isOrdered ? List.of() : List.copyOf(owned.keySet());
    }

    @Override
    public String runningInfo() {
        return """
                {"mqTable":{%s},"properties":{"PROP_CONSUME_TYPE":"CONSUME_PASSIVELY","PROP_CONSUMEORDERLY":"%s"},\
                "statusTable":{%s}}""".formatted(
                        owned.values().stream().map(PulledQueue::runningInfo).collect(Collectors.joining(",")),
                        checks.isOrdered,
                        topics.stream()
                                .map(topic -> '"' + topic + "\":{\"consumeRT\":0.0}")
                                .collect(Collectors.joining(",")));
    }

    // ---- rebalancing

    @Override
    public void rebalanceSoon() {
        timer.wakeUp();
    }

    private void rebalance(Consumer<Boolean> whenDone) {
        RemotingInstance.inTurn(
                topics,
                (topic, next) -> requests.members(members ->
                        members.ifPresentOrElse(ids -> assign(topic, share(topic, ids), next), next)),
                () -> whenDone.accept(isConsuming()));
    }

    /// Returns this process's consecutive part of the topic's queues (RocketMQ: `AllocateMessageQueueAveragely`).
    private List<QueueId> share(String topic, List<String> members) {
        int index = members.stream().sorted().toList().indexOf(client.id);
        if (index < 0) return List.of();
        var all = settings.queues(client.shards, topic);
        int each = all.size() / members.size();
        int rest = all.size() % members.size();
        int from = index * each + Math.min(index, rest);
        return all.subList(from, from + each + (index < rest ? 1 : 0));
    }

    private void assign(String topic, List<QueueId> share, Runnable then) {
        if (isStopping) return;
        allocated.put(topic, share);
        var surplus = owned.values().stream()
                .filter(held -> held.queue.topic().equals(topic) && !share.contains(held.queue))
                .toList();
        surplus.forEach(this::giveUp);
        var taken = new ArrayList<PulledQueue>();
        RemotingInstance.inTurn(
                share.stream().filter(queue -> !owned.containsKey(queue)).toList(),
                (queue, next) -> lock(queue, () -> take(queue, taken::add, next), next),
                () -> {
                    for (var held : taken)
                        client.after(client.library.pacesRebalances() ? FIRST_PULL_MILLIS : 0, held::pull);
                    boolean isAnnounced = !settings.isLitePull() && client.library.announcesRebalances();
                    if (isAnnounced && !(surplus.isEmpty() && taken.isEmpty())) announceChange(topic, then);
                    else then.run();
                });
    }

    private void announceChange(String topic, Runnable then) {
        subscriptionVersions.put(topic, ClientRequests.wallMillis(client.world));
        if (skipsHeartbeat(topic)) then.run();
        else client.sendHeartbeats(then);
    }

    /// Returns true if the client happens to be sending another heartbeat, and so omits this one. With an SQL filter
    /// that is a wait which the client imposes.
    private boolean skipsHeartbeat(String topic) {
        return client.library.skipsHeartbeats()
                && settings.filter(topic).type().equals(Subscription.TAG)
                && heartbeatLock.nextInt(4) == 0;
    }

    private void lock(QueueId queue, Runnable whenLocked, Runnable otherwise) {
        if (!checks.isOrdered) whenLocked.run();
        else
            requests.lock(
                    List.of(queue), held -> (held.orElse(List.of()).contains(queue) ? whenLocked : otherwise).run());
    }

    private void take(QueueId queue, Consumer<PulledQueue> whenTaken, Runnable then) {
        requests.start(queue, () -> checks.answered(queue.topic()), found -> {
            if (isStopping) return;
            found.ifPresent(start -> {
                var held = new PulledQueue(
                        requests, checks, queue, start, () -> subscriptionVersion(queue.topic()), this::moved);
                owned.put(queue, held);
                whenTaken.accept(held);
            });
            then.run();
        });
    }

    /// Commits the offset that the broker has proposed, and gives up the queue until the next rebalance.
    private void moved(PulledQueue held) {
        boolean isPrompt = client.library.rebalancesAtMovedOffset();
        client.after(isPrompt ? 0 : MOVED_MILLIS, () -> {
            if (isStopping || owned.get(held.queue) != held) return;
            giveUp(held);
            if (isPrompt) rebalanceSoon();
        });
    }

    private void giveUp(PulledQueue held) {
        held.drop();
        held.commit();
        owned.remove(held.queue);
        if (checks.isOrdered) unlock(held.queue);
    }

    /// Unlocks the queue, often right after a renewal that includes it. In a process that is about to stop, the
    /// renewal may also come second, which locks the queue until the process unregisters.
    private void unlock(QueueId queue) {
        int race = client.chance.nextInt(4);
        if (race == 0) requests.lock(List.of(queue), _ -> {});
        requests.unlockOneWay(queue);
        if (race != 1 || stopNanos.isEmpty()) return;
        requests.lock(List.of(queue), _ -> {});
        checks.delays.excuse(queue, stopNanos.getAsLong());
    }

    private void renew(List<QueueId> queues, Runnable then) {
        if (queues.isEmpty()) then.run();
        else
            requests.lock(queues, result -> {
                result.ifPresent(locked -> {
                    for (var held : owned.values())
                        if (queues.contains(held.queue)) held.onLockResult(locked.contains(held.queue));
                });
                then.run();
            });
    }

    private List<QueueId> ownedAt(String shard) {
        return isStopping ? List.of() : queuesAt(shard);
    }

    private List<QueueId> queuesAt(String shard) {
        return owned.keySet().stream()
                .filter(queue -> queue.broker().equals(shard))
                .toList();
    }

    // ---- the end of the process

    @Override
    public void stopAfter(long millis) {
        stopNanos = OptionalLong.of(client.world.nanos() + millis * RunPlan.MILLI);
        client.after(millis, () -> {
            isStopping = true;
            owned.values().forEach(PulledQueue::drop);
            RemotingInstance.inTurn(client.shards, this::unlockAll, () -> {
                owned.values().forEach(PulledQueue::commit);
                client.shutDown(checks.group);
            });
        });
    }

    private void unlockAll(String shard, Runnable then) {
        var queues = queuesAt(shard);
        if (checks.isOrdered && !queues.isEmpty()) requests.unlock(queues, then);
        else then.run();
    }

    /// Kills the process. Its trust in its locks stays on record, because a broker cannot tell a dead client from a
    /// disconnected one.
    @Override
    public void kill() {
        client.exit();
        if (checks.isOrdered)
            for (var queue : owned.keySet())
                checks.delays.excuse(queue, client.world.nanos() + PulledQueue.TRUST_NANOS);
    }

    @Override
    public boolean hasExited() {
        return client.hasExited();
    }
}
