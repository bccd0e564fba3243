// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.PullSysFlag;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.ConsumeFrom;
import io.trijet.protocol.body.LockedQueues;
import io.trijet.protocol.body.MessageQueue;
import io.trijet.protocol.body.NameList;
import io.trijet.protocol.body.QueueLockRequest;
import io.trijet.protocol.json.Json;
import io.trijet.protocol.name.Names;
import io.trijet.simulation.checker.QueueId;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// The requests that a `RemotingInstance` makes for its consumer, with their timeouts. A callback receives empty if
/// its request fails.
record GroupRequests(RemotingInstance client, String group, ConsumerSettings settings) {
    private static final long LOCK_TIMEOUT_NANOS = RunPlan.SECOND;
    private static final long OFFSET_TIMEOUT_NANOS = 5 * RunPlan.SECOND;
    private static final long HOLD_MILLIS = 15_000;
    private static final long LITE_HOLD_MILLIS = 20_000;
    private static final long PULL_TIMEOUT_NANOS = 30 * RunPlan.SECOND;

    /// Where a consumer starts in a queue. Unless `isStored`, the client's policy has chosen the offset.
    record Start(long offset, boolean isStored) {}

    /// Asks a random shard for the ids of the group's members.
    void members(Consumer<Optional<List<String>>> then) {
        client.channels.call(
                client.shards.get(client.chance.nextInt(client.shards.size())),
                ClientRequests.of(RequestCode.GET_CONSUMER_LIST_BY_GROUP, "consumerGroup", group),
                response -> then.accept(successful(response)
                        .map(frame -> NameList.fromJson("consumerIdList", Json.read(frame.body()))
                                .names())));
    }

    /// Locks or renews queues of one shard, and returns those that the client now holds.
    void lock(List<QueueId> queues, Consumer<Optional<List<QueueId>>> then) {
        client.channels.call(
                queues.getFirst().broker(),
                lockRequest(RequestCode.LOCK_BATCH_MQ, queues),
                response -> then.accept(successful(response).map(GroupRequests::lockedQueues)));
    }

    private static List<QueueId> lockedQueues(Frame response) {
        return LockedQueues.fromJson(Json.read(response.body())).queues().stream()
                .map(queue -> new QueueId(queue.brokerName(), queue.topic(), queue.queueId()))
                .toList();
    }

    /// Unlocks queues of one shard.
    void unlock(List<QueueId> queues, Runnable then) {
        client.channels.call(
                queues.getFirst().broker(), lockRequest(RequestCode.UNLOCK_BATCH_MQ, queues), _ -> then.run());
    }

    void unlockOneWay(QueueId queue) {
        client.channels.sendOneWay(queue.broker(), lockRequest(RequestCode.UNLOCK_BATCH_MQ, List.of(queue)));
    }

    private SimulatedClient.RequestSpec lockRequest(int code, List<QueueId> queues) {
        var named = queues.stream()
                .map(queue -> new MessageQueue(queue.topic(), queue.broker(), queue.queueId()))
                .toList();
        return new SimulatedClient.RequestSpec(
                code, Fields.NONE, new QueueLockRequest(group, client.id, named).encode(), LOCK_TIMEOUT_NANOS);
    }

    /// Finds where to start: at the group's offset or, if it has none, by the consumer's policy. `whenAnswered` runs
    /// once the broker has said which of them applies.
    void start(QueueId queue, Runnable whenAnswered, Consumer<Optional<Start>> then) {
        client.channels.call(
                queue.broker(), offsetRequest(RequestCode.QUERY_CONSUMER_OFFSET, fields(queue)), response -> {
                    boolean hasNone = response.filter(this::meansNoOffset).isPresent();
                    if (hasNone || successful(response).isPresent()) whenAnswered.run();
                    if (hasNone)
                        applyPolicy(queue, chosen -> then.accept(chosen.map(offset -> new Start(offset, false))));
                    else then.accept(offset(response).map(offset -> new Start(offset, true)));
                });
    }

    /// Applies `consumeFromWhere` (RocketMQ: `computePullFromWhereWithException`).
    private void applyPolicy(QueueId queue, Consumer<Optional<Long>> then) {
        boolean isRetries = queue.topic().equals(Names.retryTopic(group));
        boolean isByTime = settings.from() == ConsumeFrom.CONSUME_FROM_TIMESTAMP;
        if (settings.from() == ConsumeFrom.CONSUME_FROM_FIRST_OFFSET || (isRetries && !isByTime)) {
            then.accept(Optional.of(0L));
            return;
        }
        var request = isByTime && !isRetries
                ? offsetRequest(
                        RequestCode.SEARCH_OFFSET_BY_TIMESTAMP, fields(queue).add("timestamp", settings.fromMillis()))
                : offsetRequest(RequestCode.GET_MAX_OFFSET, fields(queue));
        client.channels.call(queue.broker(), request, response -> then.accept(offset(response)));
    }

    private boolean meansNoOffset(Frame response) {
        return client.library.takesErrorsForNoOffset()
                ? response.code() != ResponseCode.SUCCESS
                : response.code() == ResponseCode.QUERY_NOT_FOUND;
    }

    private static SimulatedClient.RequestSpec offsetRequest(int code, Fields.Builder fields) {
        return new SimulatedClient.RequestSpec(code, fields.build(), Response.NO_BODY, OFFSET_TIMEOUT_NANOS);
    }

    private static Optional<Long> offset(Optional<Frame> response) {
        return successful(response).map(frame -> SimulatedConsumer.number(frame, "offset"));
    }

    void commit(QueueId queue, long offset) {
        client.channels.sendOneWay(
                queue.broker(),
                ClientRequests.of(
                        RequestCode.UPDATE_CONSUMER_OFFSET, fields(queue).add("commitOffset", offset)));
    }

    void pull(QueueId queue, long offset, long commitOffset, long subscriptionVersion, Consumer<Optional<Frame>> then) {
        if (settings.isLitePull()) pullLite(queue, offset, then);
        else pullForPush(queue, offset, commitOffset, subscriptionVersion, then);
    }

    /// Pulls with the subscription and without a commit, while a thread waits.
    private void pullLite(QueueId queue, long offset, Consumer<Optional<Frame>> then) {
        int sysFlag = PullSysFlag.SUSPEND | PullSysFlag.SUBSCRIPTION | PullSysFlag.LITE_PULL;
        var fields = SimulatedConsumer.pull(fields(queue), offset, 10, sysFlag, LITE_HOLD_MILLIS);
        client.channels.call(
                queue.broker(),
                new SimulatedClient.RequestSpec(RequestCode.PULL_MESSAGE, fields, Response.NO_BODY, PULL_TIMEOUT_NANOS),
                then);
    }

    /// Pulls without a subscription, which the broker must know from a heartbeat. Also commits `commitOffset`.
    private void pullForPush(
            QueueId queue, long offset, long commitOffset, long subscriptionVersion, Consumer<Optional<Frame>> then) {
        var fields = fields(queue)
                .add("queueOffset", offset)
                .add("maxMsgNums", 32)
                .add("sysFlag", PullSysFlag.SUSPEND | (commitOffset > 0 ? PullSysFlag.COMMIT_OFFSET : 0))
                .add("commitOffset", commitOffset)
                .add("suspendTimeoutMillis", HOLD_MILLIS)
                .add("subVersion", subscriptionVersion)
                .add("expressionType", "TAG")
                .build();
        client.channels.poll(
                queue.broker(),
                new SimulatedClient.RequestSpec(RequestCode.PULL_MESSAGE, fields, Response.NO_BODY, PULL_TIMEOUT_NANOS),
                then);
    }

    /// Returns the fields that name the queue. Early releases of 4.9 send no broker name, so only the port tells it.
    private Fields.Builder fields(QueueId queue) {
        if (client.library != RemotingLibrary.JAVA_4_9) return SimulatedConsumer.queueFields(group, queue);
        return Fields.builder()
                .add("consumerGroup", group)
                .add("topic", queue.topic())
                .add("queueId", queue.queueId());
    }

    private static Optional<Frame> successful(Optional<Frame> response) {
        return response.filter(frame -> frame.code() == ResponseCode.SUCCESS);
    }
}
