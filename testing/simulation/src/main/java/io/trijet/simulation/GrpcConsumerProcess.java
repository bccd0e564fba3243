// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.grpc.wire.AckMessageRequest;
import io.trijet.grpc.wire.ClientType;
import io.trijet.grpc.wire.Code;
import io.trijet.grpc.wire.Message;
import io.trijet.grpc.wire.NotifyClientTerminationRequest;
import io.trijet.grpc.wire.ReceiveMessageResponse;
import io.trijet.grpc.wire.Settings;
import io.trijet.simulation.checker.QueueId;
import io.trijet.world.World;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/// A process with a push consumer or simple consumer of the version 5 Java client, behind the load balancer (RocketMQ:
/// `ProcessQueueImpl`, `SimpleConsumerImpl`). Owned by the simulator's thread.
///
/// A push consumer from version 5.2.2 on keeps a shard's attempt id until a receive returns messages; an earlier one
/// repeats it only after a timeout. A simple consumer has no attempt ids.
final class GrpcConsumerProcess implements ConsumerProcess {
    private static final long RECEIVE_TIMEOUT_NANOS = 5 * RunPlan.SECOND + GrpcClient.TIMEOUT_NANOS;
    private static final long FLOW_CONTROL_NANOS = 20 * RunPlan.MILLI;
    private static final long MAX_WORK_NANOS = 20 * RunPlan.MILLI;

    /// How long received messages stay invisible: for a simple consumer, a push consumer and an ordered group.
    private static final long SIMPLE_INVISIBLE_NANOS = 10 * RunPlan.SECOND;

    private static final long PUSH_INVISIBLE_NANOS = 20 * RunPlan.SECOND;
    private static final long ORDERED_INVISIBLE_NANOS = 60 * RunPlan.SECOND;

    private final GrpcClient client;
    private final GroupChecks checks;
    private final GrpcConsumer.Source source;
    private final World world;
    private final List<String> shards;
    private final List<Message> unacknowledged = new ArrayList<>();
    private final Set<String> polled = new HashSet<>();
    private final Predicate<SimulatedMember> losesResponse;
    /// The first message of each response that is known to be lost.
    private final Map<Integer, String> lostByAttempt = new HashMap<>();

    private final boolean keepsAttemptIds;
    private int attemptCount;
    private int receiveCount;
    private boolean isStopping;
    private boolean hasExited;

    /// Creates the process. `losesResponse` decides, by its node, whether a response with messages fails to arrive.
    GrpcConsumerProcess(
            GrpcClient client,
            GroupChecks checks,
            GrpcConsumer.Source source,
            Predicate<SimulatedMember> losesResponse) {
        this.losesResponse = losesResponse;
        this.client = client;
        this.checks = checks;
        this.source = source;
        world = client.cluster.world();
        shards = client.cluster.shards();
        keepsAttemptIds = client.chance.nextInt(3) > 0;
    }

    @Override
    public void start() {
        var settings = Settings.newBuilder()
                .setClientType(source.isPush() ? ClientType.PUSH_CONSUMER : ClientType.SIMPLE_CONSUMER);
        settings.getSubscriptionBuilder().setGroup(GrpcConsumer.named(checks.group));
        client.register(settings.build(), _ -> {});
        for (int shard = 0; shard < (source.isPush() ? shards.size() : 1); shard++) receive(shard, ++attemptCount);
    }

    @Override
    public boolean isConsuming() {
        return source.isPush() ? polled.size() == shards.size() : !polled.isEmpty();
    }

    private void receive(int shard, int attempt) {
        if (isStopping) return;
        var request = GrpcConsumer.request(source, shards.get(shard));
        if (source.isPush()) request.setAttemptId(client.id + "-" + attempt);
        int next = source.isPush() ? shard : (shard + 1) % shards.size();
        receiveCount++;
        client.call(client.connection(), request.build(), RECEIVE_TIMEOUT_NANOS, answer -> {
            receiveCount--;
            var messages = messages(answer);
            if (!messages.isEmpty() && losesResponse.test(answer.line().orElseThrow().member)) {
                lostByAttempt.put(
                        attempt, messages.getFirst().getSystemProperties().getMessageId());
                receiveAfterFailure(next, attempt, new GrpcClient.Answer(List.of(), false, answer.line()));
            } else if (answer.is(Code.OK) || answer.is(Code.MESSAGE_NOT_FOUND)) {
                polled.add(shards.get(shard));
                checks.answered(source.topic());
                if (!messages.isEmpty()) deliver(messages, attempt);
                receive(next, messages.isEmpty() && keepsAttemptIds ? attempt : ++attemptCount);
            } else {
                receiveAfterFailure(next, attempt, answer);
            }
        });
    }

    private void receiveAfterFailure(int shard, int attempt, GrpcClient.Answer failure) {
        if (failure.parts().isEmpty()) checks.receiveBroke(client.id);
        client.after(
                failure.is(Code.TOO_MANY_REQUESTS) ? FLOW_CONTROL_NANOS : RunPlan.SECOND,
                () -> receive(shard, keepsAttemptIds || failure.isTimedOut() ? attempt : ++attemptCount));
    }

    private static List<Message> messages(GrpcClient.Answer answer) {
        return answer.parts().stream()
                .map(ReceiveMessageResponse.class::cast)
                .filter(ReceiveMessageResponse::hasMessage)
                .map(ReceiveMessageResponse::getMessage)
                .toList();
    }

    /// Passes the messages to the listener. In an ordered group, each waits for the acknowledgement of the last.
    private void deliver(List<Message> messages, int attempt) {
        unacknowledged.addAll(messages);
        for (var message : messages) {
            var system = message.getSystemProperties();
            checks.received(client.id, system.getMessageId(), system.getDeliveryAttempt());
        }
        var lost = lostByAttempt.remove(attempt);
        if (lost != null) {
            client.cluster.situations().met(Situation.RECEIVE_REPEATED);
            checks.repeatReturned(client.id, lost);
        }
        if (checks.isOrdered) RemotingInstance.inTurn(messages, this::consume, () -> {});
        else for (var message : messages) consume(message, () -> {});
    }

    private void consume(Message message, Runnable then) {
        var delivery = SimulatedGrpcLoad.delivery(message);
        long workNanos = client.chance.nextLong(MAX_WORK_NANOS);
        checks.consumed(client.id, delivery.id(), delivery.queue(), delivery.queueOffset());
        checks.trusts(client.id, delivery.queue(), world.nanos() + workNanos);
        client.after(workNanos, () -> acknowledge(message, then));
    }

    /// Acknowledges the message, and retries until its receipt handle is accepted or reported invalid.
    private void acknowledge(Message message, Runnable then) {
        var request = AckMessageRequest.newBuilder()
                .setGroup(GrpcConsumer.named(checks.group))
                .setTopic(message.getTopic());
        request.addEntriesBuilder()
                .setMessageId(message.getSystemProperties().getMessageId())
                .setReceiptHandle(message.getSystemProperties().getReceiptHandle());
        client.call(request.build(), answer -> {
            if (answer.is(Code.OK) || answer.is(Code.INVALID_RECEIPT_HANDLE)) {
                unacknowledged.remove(message);
                then.run();
            } else {
                client.after(RunPlan.SECOND, () -> acknowledge(message, then));
            }
        });
    }

    @Override
    public void stopAfter(long millis) {
        client.after(millis * RunPlan.MILLI, () -> {
            isStopping = true;
            exitWhenIdle();
        });
    }

    /// Waits for the outstanding receives and their messages, as a push consumer does when it is closed.
    private void exitWhenIdle() {
        if (receiveCount > 0 || !unacknowledged.isEmpty()) client.after(100 * RunPlan.MILLI, this::exitWhenIdle);
        else
            client.call(
                    NotifyClientTerminationRequest.newBuilder()
                            .setGroup(GrpcConsumer.named(checks.group))
                            .build(),
                    _ -> exit());
    }

    /// Kills the process. The messages that it holds, and those that may be on their way to it, stay invisible.
    @Override
    public void kill() {
        exit();
        for (var message : unacknowledged) {
            var delivery = SimulatedGrpcLoad.delivery(message);
            excuse(delivery.id(), delivery.queue());
            checks.trusts(client.id, delivery.queue(), 0);
        }
        world.after(RunPlan.MILLI, () -> checks.delays.waiting().forEach(this::excuse));
    }

    private void excuse(String id, QueueId queue) {
        checks.mayHaveReceived(id);
        if (checks.isOrdered) checks.delays.excuse(queue, world.nanos() + ORDERED_INVISIBLE_NANOS);
        else
            checks.delays.excuse(id, world.nanos() + (source.isPush() ? PUSH_INVISIBLE_NANOS : SIMPLE_INVISIBLE_NANOS));
    }

    private void exit() {
        hasExited = true;
        client.kill();
    }

    @Override
    public boolean hasExited() {
        return hasExited;
    }
}
