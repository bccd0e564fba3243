// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.PullSysFlag;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.message.MessageCodec;
import io.trijet.protocol.message.ReceiptHandle;
import io.trijet.simulation.checker.MirrorHistory;
import io.trijet.simulation.checker.QueueId;
import io.trijet.world.World;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;

/// A consumer group that consumes at the currently selected site, and records what it has consumed at any site. Where
/// it has no offset, it starts from the beginning.
final class MirroredGroup {
    private static final long INVISIBLE_MILLIS = 1_500;

    /// How it consumes.
    enum Kind {
        PULLS,
        /// Pulls those with tag `a`.
        FILTERS,
        /// Acknowledges in any order, and some only at a later attempt.
        POPS,
        /// Pulls, and is mostly away until the end.
        LAGS;

        String group() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    private final Kind kind;
    private final World world;
    private final RandomGenerator chance;
    private final Set<String> consumed = new HashSet<>();
    private Optional<MirroredSite> site = Optional.empty();
    private boolean isBusy;
    private boolean isEager;
    private int turn;

    MirroredGroup(Kind kind, World world) {
        this.kind = kind;
        this.world = world;
        chance = world.random("mirrored group " + kind);
        rest();
    }

    String name() {
        return kind.group();
    }

    void workAt(Optional<MirroredSite> other) {
        site = other;
    }

    /// From now on it is never away, and acknowledges all.
    void hurry() {
        isEager = true;
    }

    boolean isIdle() {
        return !isBusy;
    }

    /// The first of these that it wants and has not consumed.
    Optional<MirrorHistory.Stored> lacks(List<MirrorHistory.Stored> messages) {
        return messages.stream()
                .filter(message -> kind != Kind.FILTERS || message.content().contains(", a, "))
                .filter(message -> !consumed.contains(message.id()))
                .findFirst();
    }

    private void rest() {
        isBusy = false;
        boolean isAway = kind == Kind.LAGS && !isEager;
        world.after(chance.nextLong((isAway ? 3_000 : isEager ? 20 : 150) * RunPlan.MILLI), () -> {
            var queues = site.map(MirroredSite::queues).orElse(List.of());
            if (queues.isEmpty()) {
                rest();
                return;
            }
            isBusy = true;
            var queue = queues.get(turn++ % queues.size());
            if (kind == Kind.POPS) pop(site.orElseThrow(), queue);
            else pull(site.orElseThrow(), queue);
        });
    }

    private Fields.Builder about(QueueId queue) {
        return SimulatedConsumer.queueFields(name(), queue);
    }

    private void pull(MirroredSite at, QueueId queue) {
        at.ask(queue.broker(), RequestCode.QUERY_CONSUMER_OFFSET, about(queue).build(), answer -> {
            if (MirroredSite.isSuccess(answer))
                pull(at, queue, SimulatedConsumer.number(answer.orElseThrow(), "offset"));
            else if (answer.filter(frame -> frame.code() == ResponseCode.QUERY_NOT_FOUND)
                    .isPresent()) pull(at, queue, 0);
            else rest();
        });
    }

    private void pull(MirroredSite at, QueueId queue, long offset) {
        var fields = about(queue)
                .add("queueOffset", offset)
                .add("maxMsgNums", isEager ? 32 : 1 + chance.nextInt(32))
                .add("sysFlag", PullSysFlag.SUBSCRIPTION)
                .add("commitOffset", 0)
                .add("suspendTimeoutMillis", 0)
                .add("subscription", kind == Kind.FILTERS ? "a" : "*")
                .add("subVersion", 0)
                .add("expressionType", "TAG");
        at.ask(queue.broker(), RequestCode.PULL_MESSAGE, fields.build(), answer -> {
            var read = answer.filter(frame -> frame.fields().get("nextBeginOffset") != null);
            if (read.isEmpty()) {
                rest();
                return;
            }
            for (var message : MessageCodec.decodeAll(read.get().body())) consumed.add(MirroredProducer.id(message));
            var commit = about(queue).add("commitOffset", SimulatedConsumer.number(read.get(), "nextBeginOffset"));
            at.ask(queue.broker(), RequestCode.UPDATE_CONSUMER_OFFSET, commit.build(), _ -> rest());
        });
    }

    private void pop(MirroredSite at, QueueId queue) {
        var fields = about(queue)
                .add("maxMsgNums", 16)
                .add("invisibleTime", INVISIBLE_MILLIS)
                .add("pollTime", 0)
                .add("bornTime", 0)
                .add("initMode", 0);
        at.ask(queue.broker(), RequestCode.POP_MESSAGE, fields.build(), answer -> {
            if (MirroredSite.isSuccess(answer)) acknowledge(at, queue, answer.orElseThrow());
            else rest();
        });
    }

    private void acknowledge(MirroredSite at, QueueId queue, Frame popped) {
        var done = MessageCodec.decodeAll(popped.body()).stream()
                .filter(_ -> isEager || chance.nextInt(8) > 0)
                .toList();
        int[] left = {done.size()};
        if (done.isEmpty()) rest();
        for (var message : done) {
            consumed.add(MirroredProducer.id(message));
            long offset = message.queueOffset();
            var handle = new ReceiptHandle(
                    offset,
                    SimulatedConsumer.number(popped, "popTime"),
                    INVISIBLE_MILLIS,
                    queue.broker(),
                    queue.queueId(),
                    offset);
            at.ask(
                    queue.broker(),
                    RequestCode.ACK_MESSAGE,
                    about(queue)
                            .add("offset", offset)
                            .add("extraInfo", handle.write())
                            .build(),
                    _ -> {
                        if (--left[0] == 0) rest();
                    });
        }
    }
}
