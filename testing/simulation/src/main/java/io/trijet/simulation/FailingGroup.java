// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.grpc.wire.Message;
import io.trijet.protocol.Frame;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.GroupConfig;
import io.trijet.protocol.body.GroupRetryPolicy;
import io.trijet.protocol.json.JsonObject;
import io.trijet.protocol.message.PropertyNames;
import io.trijet.protocol.message.StoredMessage;
import io.trijet.protocol.name.Names;
import io.trijet.simulation.checker.QueueId;
import io.trijet.simulation.checker.RetryLedger;
import io.trijet.simulation.checker.Violation;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// A consumer group with a random retry policy, its consumer that fails every message, and a reader of its dead
/// letters.
final class FailingGroup {
    private static final int MAX_RETRIES = 3;
    private static final long MAX_DELAY_MILLIS = 1_500;

    /// The invisible time of a pop. It exceeds the response timeout plus a retry delay.
    private static final long INVISIBLE_MILLIS = 5_000;

    private static final long POLL_MILLIS = 2_000;
    private static final long RETRY_NANOS = 300 * RunPlan.MILLI;

    /// How the consumer receives messages and reports failures.
    enum Kind {
        /// Pulls the topic and the retry topic, and sends failed messages back.
        PUSH,
        /// Pops messages, and sets their invisible time to the retry delay.
        POP,
        /// Like `POP`, but as a version 5 push consumer or simple consumer.
        GRPC
    }

    final String name;
    final RetryLedger ledger;

    private final SimulatedClient caller;
    private final SimulatedCluster cluster;
    private final Kind kind;
    private final List<Long> delaysMillis;
    private final Consumer<String> violated;
    private Optional<GrpcClient> grpc = Optional.empty();
    private boolean isStopped;

    FailingGroup(SimulatedClient caller, Kind kind, Consumer<Violation> violated) {
        this.caller = caller;
        this.kind = kind;
        cluster = caller.cluster();
        name = "v5-failing-" + kind.name().toLowerCase(Locale.ROOT);
        this.violated = what -> violated.accept(new Violation("retries follow the policy", name + ": " + what));
        var chance = cluster.world().random(name);
        delaysMillis = Stream.generate(() -> chance.nextInt(4) == 0 ? 0 : chance.nextLong(MAX_DELAY_MILLIS))
                .limit(chance.nextInt(MAX_RETRIES + 1))
                .toList();
        ledger = new RetryLedger(
                delaysMillis, kind == Kind.PUSH ? RetryLedger.NEVER_MILLIS : INVISIBLE_MILLIS, this.violated);
    }

    GroupConfig config() {
        var settings = JsonObject.builder().put("retryMaxTimes", delaysMillis.size());
        if (!delaysMillis.isEmpty())
            settings.put("groupRetryPolicy", new GroupRetryPolicy.Customized(delaysMillis).toJson());
        return GroupConfig.named(name).with(settings.build());
    }

    /// Returns the group's retry and dead-letter topics, which retention must not empty.
    Stream<String> topics() {
        return Stream.of(Names.retryTopic(name), Names.deadLetterTopic(name));
    }

    void start() {
        if (kind == Kind.GRPC) receive();
        for (var shard : cluster.initialShards()) {
            var queue = new QueueId(shard, FailingConsumers.TOPIC, 0);
            if (kind == Kind.POP) pop(queue);
            if (kind == Kind.PUSH)
                for (var source : List.of(queue, new QueueId(shard, Names.retryTopic(name), 0)))
                    pull(name, source, 0, message -> sendBack(shard, message));
            pull(Names.TOOLS_GROUP, new QueueId(shard, Names.deadLetterTopic(name), 0), 0, this::deadLettered);
        }
    }

    /// Returns true if no leader's state has an unacknowledged message of the group.
    boolean isIdle() {
        return cluster.initialShards().stream()
                .allMatch(shard -> cluster.leader(shard)
                        .flatMap(leader -> SimulatedCluster.shard(leader, shard))
                        .filter(view -> view.state().deliveriesOf(name).isEmpty())
                        .isPresent());
    }

    void stop() {
        isStopped = true;
        grpc.ifPresent(GrpcClient::kill);
    }

    private void pull(String group, QueueId queue, long offset, Consumer<StoredMessage> listener) {
        var request = ClientRequests.pull(group, queue, offset, POLL_MILLIS);
        repeat(queue.broker(), request, Set.of(ResponseCode.SUCCESS), response -> {
            ClientRequests.messages(response).forEach(listener);
            pull(group, queue, SimulatedConsumer.number(response, "nextBeginOffset"), listener);
        });
    }

    private void sendBack(String shard, StoredMessage message) {
        failed(ClientRequests.id(message), 1 + message.reconsumeTimes());
        var request = ClientRequests.with(ClientRequests.sendBack(name, message, delaysMillis.size()), "bname", shard);
        repeat(shard, request, Set.of(ResponseCode.SUCCESS), _ -> {});
    }

    private void pop(QueueId queue) {
        var request = ClientRequests.pop(name, queue, INVISIBLE_MILLIS, POLL_MILLIS);
        repeat(queue.broker(), request, Set.of(ResponseCode.SUCCESS), response -> {
            for (var popped : PopProtocol.popped(queue.broker(), response)) {
                int attempt = popped.given().attempt();
                failed(popped.given().message().id(), attempt);
                var change = PopProtocol.postpone(name, popped, ledger.delayMillis(attempt));
                repeat(queue.broker(), change, Set.of(ResponseCode.SUCCESS, ResponseCode.NO_MESSAGE), _ -> {});
            }
            pop(queue);
        });
    }

    private void receive() {
        var client = new GrpcClient(cluster, caller.self(), name, SimulatedUsers.worker(cluster.plan()));
        grpc = Optional.of(client);
        var source = new GrpcConsumer.Source(name, FailingConsumers.TOPIC, client.chance.nextBoolean());
        new GrpcConsumer(client, source, this::fail, violated).start();
    }

    private void fail(GrpcConsumer consumer, List<Message> messages) {
        for (var message : messages) {
            var system = message.getSystemProperties();
            failed(system.getMessageId(), system.getDeliveryAttempt());
            consumer.fail(message, ledger.delayMillis(system.getDeliveryAttempt()));
        }
    }

    private void failed(String id, int attempt) {
        ledger.failed(id, attempt, ClientRequests.wallMillis(cluster.world()));
    }

    private void deadLettered(StoredMessage letter) {
        var origin = letter.properties().get(PropertyNames.DEAD_LETTER_ORIGIN_TOPIC);
        if (!origin.equals(Optional.of(FailingConsumers.TOPIC)))
            violated.accept("a dead letter has the origin " + origin);
        ledger.deadLettered(ClientRequests.id(letter), letter.storeTimestamp());
    }

    /// Sends the request to the shard's leader until the response has one of the `finalCodes`.
    private void repeat(
            String shard, SimulatedClient.RequestSpec request, Set<Integer> finalCodes, Consumer<Frame> then) {
        if (isStopped) return;
        caller.request(cluster.leader(shard).orElse(cluster.members().getFirst()), request, reply -> {
            if (reply instanceof SimulatedClient.Reply.Answered(var frame) && finalCodes.contains(frame.code()))
                then.accept(frame);
            else cluster.world().after(RETRY_NANOS, () -> repeat(shard, request, finalCodes, then));
        });
    }
}
