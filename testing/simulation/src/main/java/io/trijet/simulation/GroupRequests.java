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
import io.trijet.protocol.body.Subscription;
import io.trijet.protocol.json.Json;
import io.trijet.protocol.message.PropertyNames;
import io.trijet.protocol.message.StoredMessage;
import io.trijet.protocol.name.Names;
import io.trijet.simulation.checker.QueueId;
import java.lang.foreign.ValueLayout;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// The requests that a `RemotingInstance` makes for its consumer, with their timeouts. A callback receives empty if
/// its request fails.
record GroupRequests(RemotingInstance client, String group, ConsumerSettings settings) {
    private static final long LOCK_TIMEOUT_NANOS = RunPlan.SECOND;
    private static final long OFFSET_TIMEOUT_NANOS = 5 * RunPlan.SECOND;
    private static final long HOLD_MILLIS = 15_000;
    private static final long LONG_HOLD_MILLIS = 20_000;
    private static final long PULL_TIMEOUT_NANOS = 30 * RunPlan.SECOND;
    private static final int MAX_RETRIES = 16;
    private static final int FIRST_RETRY_LEVEL = 3;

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
    ///
    /// The C++ client also applies its policy if the query gets no response. The model omits that known issue,
    /// which no broker can prevent.
    void start(QueueId queue, Runnable whenAnswered, Consumer<Optional<Start>> then) {
        client.channels.call(
                queue.broker(), offsetRequest(RequestCode.QUERY_CONSUMER_OFFSET, fields(queue)), response -> {
                    boolean hasNone = response.filter(this::meansNoOffset).isPresent();
                    if (hasNone || successful(response).isPresent()) whenAnswered.run();
                    if (hasNone)
                        applyPolicy(queue, chosen -> then.accept(chosen.map(offset -> new Start(offset, false))));
                    else
                        then.accept(
                                offset(response).filter(offset -> offset >= 0).map(offset -> new Start(offset, true)));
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
        var fields = SimulatedConsumer.pull(fields(queue), offset, 10, sysFlag, LONG_HOLD_MILLIS);
        client.channels.call(
                queue.broker(),
                new SimulatedClient.RequestSpec(RequestCode.PULL_MESSAGE, fields, Response.NO_BODY, PULL_TIMEOUT_NANOS),
                then);
    }

    /// Pulls asynchronously, and commits `commitOffset`.
    private void pullForPush(
            QueueId queue, long offset, long commitOffset, long subscriptionVersion, Consumer<Optional<Frame>> then) {
        int sysFlag = PullSysFlag.SUSPEND
                | (commitOffset > 0 ? PullSysFlag.COMMIT_OFFSET : 0)
                | (client.library == RemotingLibrary.CPP ? PullSysFlag.SUBSCRIPTION : 0);
        var fields = fields(queue)
                .add("queueOffset", offset)
                .add("maxMsgNums", 32)
                .add("sysFlag", sysFlag)
                .add("commitOffset", commitOffset)
                .add("suspendTimeoutMillis", client.library == RemotingLibrary.GO ? LONG_HOLD_MILLIS : HOLD_MILLIS)
                .addAll(subscriptionFields(settings.filter(queue.topic()), subscriptionVersion))
                .build();
        client.channels.poll(
                queue.broker(),
                new SimulatedClient.RequestSpec(RequestCode.PULL_MESSAGE, fields, Response.NO_BODY, PULL_TIMEOUT_NANOS),
                then);
    }

    /// Returns what a push consumer's pull says of its filter. Only C++ sends the expression, so the broker must
    /// know the others' from a heartbeat. Go names neither its version nor its true type.
    private Fields subscriptionFields(MessageFilter filter, long version) {
        return switch (client.library) {
            case JAVA_4_9, JAVA_5_5 -> Fields.of("subVersion", Long.toString(version), "expressionType", filter.type());
            case GO -> Fields.of("subscription", "", "subVersion", "0", "expressionType", Subscription.TAG);
            case CPP -> Fields.of("subVersion", Long.toString(version), "subscription", filter.expression());
        };
    }

    /// Returns a failed message to its shard, and reports whether the client believes that a retry is stored.
    void sendBack(String shard, StoredMessage message, Consumer<Boolean> then) {
        var request = ClientRequests.with(
                ClientRequests.sendBack(group, message, MAX_RETRIES), "originMsgId", ClientRequests.id(message));
        client.channels.call(shard, client.library.adapted(ClientRequests.with(request, "bname", shard)), response -> {
            boolean isTaken =
                    client.library.ignoresSendBackErrors() ? response.isPresent() : ClientProcess.isSuccess(response);
            if (isTaken || !client.library.resendsFailedMessages()) then.accept(isTaken);
            else resend(message, then);
        });
    }

    /// Sends a copy of the failed message to the retry topic of any shard.
    private void resend(StoredMessage message, Consumer<Boolean> then) {
        var queue =
                new QueueId(client.shards.get(client.chance.nextInt(client.shards.size())), Names.retryTopic(group), 0);
        var properties = message.properties()
                .edit()
                .setIfAbsent(PropertyNames.RETRY_TOPIC, message.topic())
                .set(PropertyNames.DELAY_LEVEL, Integer.toString(FIRST_RETRY_LEVEL + message.reconsumeTimes()))
                .remove(PropertyNames.TRANSACTION_PREPARED)
                .build();
        var draft = new SendProtocol.Draft(
                ClientRequests.id(message), message.body().toArray(ValueLayout.JAVA_BYTE));
        var send = SendProtocol.request(new SendProtocol.Load(queue, List.of(draft)), properties, 1, 0);
        var counted = ClientRequests.with(send, "j", Integer.toString(message.reconsumeTimes() + 1));
        client.channels.call(
                queue.broker(),
                client.library.adapted(ClientRequests.with(counted, "l", Integer.toString(MAX_RETRIES))),
                response -> then.accept(ClientProcess.isSuccess(response)));
    }

    private Fields.Builder fields(QueueId queue) {
        if (client.library.namesBroker()) return SimulatedConsumer.queueFields(group, queue);
        return Fields.builder()
                .add("consumerGroup", group)
                .add("topic", queue.topic())
                .add("queueId", queue.queueId());
    }

    private static Optional<Frame> successful(Optional<Frame> response) {
        return response.filter(frame -> frame.code() == ResponseCode.SUCCESS);
    }
}
