// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.protocol.body.ConsumeFrom;
import io.trijet.protocol.body.ConsumeType;
import io.trijet.protocol.body.ConsumerRegistration;
import io.trijet.protocol.body.GroupConfig;
import io.trijet.protocol.body.GroupRetryPolicy;
import io.trijet.protocol.body.MessageModel;
import io.trijet.protocol.body.Subscription;
import io.trijet.protocol.json.JsonObject;
import io.trijet.protocol.name.Names;
import io.trijet.simulation.checker.DeliveryLedger;
import io.trijet.simulation.checker.QueueId;
import io.trijet.simulation.checker.Violation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/// A consuming application: its listener, its ledger, and the process that currently runs it. It is the only member of
/// its group, unless the group is broadcasting.
final class Subscriber {
    /// The id prefix of messages that fail at their first attempt, in consumers that support retries.
    static final String FLAKY = "flaky";
    /// The id prefix of messages that always fail while the listener is broken.
    static final String POISON = "poison";

    static final int MAX_RETRIES = 4;
    static final long COMMIT_MILLIS = 5_000;
    static final long FIRST_RETRY_MILLIS = 3_000;

    private static final long MAX_WORK_MILLIS = 40;

    /// The type of official consumer that a subscriber mimics.
    enum Kind {
        PUSH,
        ORDERED,
        BROADCASTING,
        LITE_PULL,
        POP,
        /// Pops in order, as version 5 consumers of a FIFO topic do, and never dead-letters a message.
        ORDERED_POP;

        String group() {
            return name().toLowerCase(Locale.ROOT);
        }

        GroupConfig config() {
            var delays = new GroupRetryPolicy.Customized(List.of(FIRST_RETRY_MILLIS, 300L, 300L, 300L));
            return GroupConfig.named(group())
                    .with(JsonObject.builder()
                            .put("consumeMessageOrderly", this == ORDERED_POP)
                            .put("retryMaxTimes", this == ORDERED_POP ? 1_000 : MAX_RETRIES)
                            .put("groupRetryPolicy", delays.toJson())
                            .build());
        }
    }

    /// The part of a process that consumes one queue.
    interface Assignment {
        void start();

        /// Called every `COMMIT_MILLIS`.
        default void commit() {}

        /// Returns true if the client's commits omit consumed messages until another message arrives.
        default boolean commitsTooLittle() {
            return false;
        }

        /// Called at a clean shutdown.
        default void release() {
            commit();
        }
    }

    final Kind kind;
    final String group;
    final DeliveryLedger ledger;
    /// The offsets that a broadcasting consumer keeps on its own disk.
    final Map<QueueId, Long> offsetFile = new HashMap<>();

    private final List<Assignment> assignments = new ArrayList<>();
    private final List<Runnable> blockedCalls = new ArrayList<>();
    private Optional<ClientProcess> process = Optional.empty();
    private Optional<PushedResets> resets = Optional.empty();
    private boolean isStalled;
    private boolean isBroken;

    Subscriber(Kind kind, Consumer<Violation> violated) {
        this.kind = kind;
        group = kind.group();
        ledger = new DeliveryLedger(group, violated);
    }

    void start(ClientProcess started, List<String> shards) {
        process = Optional.of(started);
        var pushed = new PushedResets(started);
        resets = Optional.of(pushed);
        var topics = new ArrayList<>(Applications.TOPICS);
        if (kind == Kind.PUSH || kind == Kind.ORDERED) topics.add(Names.retryTopic(group));
        started.register(List.of(), List.of(registration(topics)), pushed::receive);
        for (var shard : shards)
            for (var topic : topics) assignments.add(assignment(started, new QueueId(shard, topic, 0), pushed));
        started.after(100, () -> assignments.forEach(Assignment::start));
        started.after(
                started.chance.nextLong(1_000),
                () -> started.every(COMMIT_MILLIS, () -> assignments.forEach(Assignment::commit)));
    }

    private ConsumerRegistration registration(List<String> topics) {
        return new ConsumerRegistration(
                group,
                kind == Kind.LITE_PULL ? ConsumeType.CONSUME_ACTIVELY : ConsumeType.CONSUME_PASSIVELY,
                kind == Kind.BROADCASTING ? MessageModel.BROADCASTING : MessageModel.CLUSTERING,
                ConsumeFrom.CONSUME_FROM_FIRST_OFFSET,
                topics.stream()
                        .map(topic -> Subscription.ofTags(topic, Subscription.ALL, 0))
                        .toList());
    }

    private Assignment assignment(ClientProcess started, QueueId queue, PushedResets pushed) {
        var requests = new QueueRequests(started, group, queue);
        return switch (kind) {
            case PUSH, ORDERED, BROADCASTING -> pushed.add(queue, new PushAssignment(this, requests, pushed));
            case LITE_PULL -> new LitePullAssignment(this, requests);
            case POP, ORDERED_POP -> new PopAssignment(this, requests);
        };
    }

    /// Shuts the process down cleanly, if one runs.
    void stop() {
        assignments.forEach(Assignment::release);
        assignments.clear();
        process.ifPresent(ClientProcess::exit);
        process = Optional.empty();
        resets = Optional.empty();
    }

    Optional<ClientProcess> process() {
        return process;
    }

    boolean isWorking() {
        return process.isPresent() && !isStalled;
    }

    boolean commitsTooLittle() {
        return assignments.stream().anyMatch(Assignment::commitsTooLittle);
    }

    boolean isResetting() {
        return resets.filter(PushedResets::isSuspended).isPresent();
    }

    /// Sets whether the application is stalled. A stalled application takes no messages from its client, whose
    /// cache fills up.
    void setStalled(boolean stalled) {
        isStalled = stalled;
        var blocked = List.copyOf(blockedCalls);
        blockedCalls.clear();
        blocked.forEach(Runnable::run);
    }

    void setBroken(boolean broken) {
        isBroken = broken;
    }

    /// Runs the task when the application in the given process is ready for its next message.
    void whenReady(ClientProcess in, Runnable task) {
        in.after(1 + in.chance.nextLong(MAX_WORK_MILLIS), () -> {
            if (isStalled) blockedCalls.add(() -> whenReady(in, task));
            else task.run();
        });
    }

    /// Calls the listener, and returns whether it succeeded.
    boolean consume(String id) {
        boolean mayFail = kind != Kind.BROADCASTING && kind != Kind.LITE_PULL;
        boolean fails =
                (id.startsWith(FLAKY) && mayFail && !ledger.hasFailed(id)) || (id.startsWith(POISON) && isBroken);
        if (fails) ledger.failed(id);
        else ledger.consumed(id);
        return !fails;
    }
}
