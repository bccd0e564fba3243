// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.PullSysFlag;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.message.MessageCodec;
import io.trijet.protocol.message.ReceiptHandle;
import io.trijet.protocol.message.StoredMessage;
import io.trijet.simulation.checker.DeliveryLedger;
import io.trijet.simulation.checker.MirrorHistory;
import io.trijet.simulation.checker.QueueId;
import io.trijet.simulation.checker.Violation;
import io.trijet.world.World;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/// A consumer group that consumes at the currently selected site, and records what it has consumed at any site. Where
/// it has no offset, it starts from the beginning.
final class MirroredGroup {
    private static final long INVISIBLE_MILLIS = 1_500;
    /// The delay level for two hours, so that no retry becomes due during a run.
    private static final int DELAY_LEVEL = 18;

    /// The consumption behavior of a group.
    enum Kind {
        PULLS,
        /// Pulls only messages with tag `a`.
        FILTERS,
        /// Pops messages and acknowledges them in any order, some only after a redelivery.
        POPS,
        /// Pulls messages, and sends some back for a retry.
        FAILS,
        /// Pulls only rarely until the end of the run.
        LAGS;

        String group() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    private final Kind kind;
    private final World world;
    private final RandomGenerator chance;
    private final DeliveryLedger ledger;
    private final Map<String, List<String>> retries = new HashMap<>();
    private Optional<MirroredSite> site = Optional.empty();
    private boolean isBusy;
    private boolean isEager;
    private int turn;

    MirroredGroup(Kind kind, World world, Consumer<Violation> violated) {
        ledger = new DeliveryLedger(kind.group(), violated);
        this.kind = kind;
        this.world = world;
        chance = world.random("mirrored group " + kind);
        scheduleNext();
    }

    String name() {
        return kind.group();
    }

    void workAt(Optional<MirroredSite> other) {
        site = other;
    }

    /// Makes the group consume without long pauses and acknowledge every message.
    void consumeEagerly() {
        isEager = true;
    }

    boolean isIdle() {
        return !isBusy;
    }

    /// Checks that the group has consumed all given messages that match its filter, except abandoned retries.
    void checkConsumed(List<MirrorHistory.Stored> messages) {
        for (var message : messages)
            if (kind != Kind.FILTERS || message.content().contains(", a, ")) ledger.acknowledged(message.id());
        ledger.checkSettled("at either site");
    }

    /// Returns the ids of the messages with a pending, not abandoned retry at the site.
    List<String> retriesAt(MirroredSite at) {
        return retries.computeIfAbsent(at.name(), _ -> new ArrayList<>());
    }

    /// Abandons the pending retries at the site, as a loss that the operator knows about.
    void giveUpRetries(MirroredSite at) {
        at.cluster()
                .situations()
                .met(Situation.RETRY_LEFT_AT_SITE, retriesAt(at).size());
        ledger.drop(retriesAt(at), DeliveryLedger.Excuse.DATA_LOSS);
        retriesAt(at).clear();
    }

    private void scheduleNext() {
        isBusy = false;
        boolean isAway = kind == Kind.LAGS && !isEager;
        world.after(chance.nextLong((isAway ? 3_000 : isEager ? 20 : 150) * RunPlan.MILLI), () -> {
            var queues = site.map(MirroredSite::queues).orElse(List.of());
            if (queues.isEmpty()) {
                scheduleNext();
                return;
            }
            isBusy = true;
            var queue = queues.get(turn++ % queues.size());
            if (kind == Kind.POPS) pop(site.orElseThrow(), queue);
            else pull(site.orElseThrow(), queue);
        });
    }

    private Fields.Builder fieldsOf(QueueId queue) {
        return SimulatedConsumer.queueFields(name(), queue);
    }

    private void pull(MirroredSite at, QueueId queue) {
        at.request(
                queue.broker(),
                RequestCode.QUERY_CONSUMER_OFFSET,
                fieldsOf(queue).build(),
                answer -> {
                    if (MirroredSite.isSuccess(answer))
                        pull(at, queue, SimulatedConsumer.number(answer.orElseThrow(), "offset"));
                    else if (answer.filter(frame -> frame.code() == ResponseCode.QUERY_NOT_FOUND)
                            .isPresent()) pull(at, queue, 0);
                    else scheduleNext();
                });
    }

    private void pull(MirroredSite at, QueueId queue, long offset) {
        var fields = fieldsOf(queue)
                .add("queueOffset", offset)
                .add("maxMsgNums", isEager ? 32 : 1 + chance.nextInt(32))
                .add("sysFlag", PullSysFlag.SUBSCRIPTION)
                .add("commitOffset", 0)
                .add("suspendTimeoutMillis", 0)
                .add("subscription", kind == Kind.FILTERS ? "a" : "*")
                .add("subVersion", 0)
                .add("expressionType", "TAG");
        at.request(queue.broker(), RequestCode.PULL_MESSAGE, fields.build(), answer -> {
            var read = answer.filter(frame -> frame.fields().get("nextBeginOffset") != null);
            if (read.isEmpty()) {
                scheduleNext();
                return;
            }
            var messages = MessageCodec.decodeAll(read.get().body());
            if (kind == Kind.FAILS && !isEager && !messages.isEmpty() && chance.nextInt(8) == 0) {
                sendBack(at, queue, messages.getFirst());
                return;
            }
            for (var message : messages) ledger.consumed(MirroredProducer.id(message));
            commit(at, queue, SimulatedConsumer.number(read.get(), "nextBeginOffset"));
        });
    }

    private void commit(MirroredSite at, QueueId queue, long offset) {
        var fields = fieldsOf(queue).add("commitOffset", offset);
        at.request(queue.broker(), RequestCode.UPDATE_CONSUMER_OFFSET, fields.build(), _ -> scheduleNext());
    }

    private void sendBack(MirroredSite at, QueueId queue, StoredMessage message) {
        var id = MirroredProducer.id(message);
        ledger.failed(id);
        var fields = Fields.builder()
                .add("bname", queue.broker())
                .add("group", name())
                .add("offset", message.physicalOffset())
                .add("originTopic", queue.topic())
                .add("delayLevel", DELAY_LEVEL);
        at.request(queue.broker(), RequestCode.CONSUMER_SEND_MSG_BACK, fields.build(), answer -> {
            if (!MirroredSite.isSuccess(answer)) {
                scheduleNext();
                return;
            }
            // From now on the message is owed unconditionally; before, only if it survived at some site.
            ledger.acknowledged(id);
            retriesAt(at).add(id);
            commit(at, queue, message.queueOffset() + 1);
        });
    }

    private void pop(MirroredSite at, QueueId queue) {
        var fields = fieldsOf(queue)
                .add("maxMsgNums", 16)
                .add("invisibleTime", INVISIBLE_MILLIS)
                .add("pollTime", 0)
                .add("bornTime", 0)
                .add("initMode", 0);
        at.request(queue.broker(), RequestCode.POP_MESSAGE, fields.build(), answer -> {
            if (MirroredSite.isSuccess(answer)) acknowledge(at, queue, answer.orElseThrow());
            else scheduleNext();
        });
    }

    private void acknowledge(MirroredSite at, QueueId queue, Frame popped) {
        var done = MessageCodec.decodeAll(popped.body()).stream()
                .filter(_ -> isEager || chance.nextInt(8) > 0)
                .toList();
        int[] left = {done.size()};
        if (done.isEmpty()) scheduleNext();
        for (var message : done) {
            ledger.consumed(MirroredProducer.id(message));
            long offset = message.queueOffset();
            var handle = new ReceiptHandle(
                    offset,
                    SimulatedConsumer.number(popped, "popTime"),
                    INVISIBLE_MILLIS,
                    queue.broker(),
                    queue.queueId(),
                    offset);
            at.request(
                    queue.broker(),
                    RequestCode.ACK_MESSAGE,
                    fieldsOf(queue)
                            .add("offset", offset)
                            .add("extraInfo", handle.write())
                            .build(),
                    _ -> {
                        if (--left[0] == 0) scheduleNext();
                    });
        }
    }
}
