// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.chaos.judge;

import io.trijet.harness.evidence.DeferredMessage;
import io.trijet.harness.evidence.DeferredMessage.Fate;
import io.trijet.harness.evidence.DeliveredMessage;
import io.trijet.harness.evidence.MessagePlace;
import io.trijet.harness.evidence.SentMessage;
import io.trijet.harness.evidence.SentMessageId;
import io.trijet.harness.workload.OrderApplication;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Checks the outcomes of orders and reminders against their sender's decisions. Pure.
public final class OrderChecker {
    private static final Duration MAX_EARLY = Duration.ofSeconds(1);
    /// The maximum time by which a delayed message may miss its due time. Periods in which its shard was
    /// unavailable do not count.
    private static final Duration MAX_LATE = Duration.ofSeconds(2);
    /// The longest gap between two acknowledgements during which a shard still counts as available.
    private static final Duration LONGEST_PAUSE = Duration.ofMillis(300);

    private final OrderHistory history;
    private final Findings findings;
    private final Map<SentMessageId, DeferredMessage> messages = new HashMap<>();
    /// The times at which each shard acknowledged a send, in ascending order.
    private final Map<String, long[]> acknowledged = new HashMap<>();

    private OrderChecker(OrderHistory history, Findings findings) {
        this.history = history;
        this.findings = findings;
        for (var message : history.messages()) messages.put(message.id(), message);
    }

    /// Adds the violations in `history` to `findings`. `others` are messages sent concurrently; their
    /// acknowledgements show when each shard was available.
    static void check(OrderHistory history, List<SentMessage> others, Findings findings) {
        var checker = new OrderChecker(history, findings);
        checker.readService(others);
        for (var replica : history.replicas()) checker.checkStored(replica);
        checker.checkDeliveries();
        for (var id : history.unchecked()) findings.add(ViolationKind.NEVER_ASKED, id.toString());
    }

    private void readService(List<SentMessage> others) {
        var times = new HashMap<String, List<Long>>();
        for (var one : others)
            one.place()
                    .ifPresent(at -> times.computeIfAbsent(at.queue().broker(), _ -> new ArrayList<>())
                            .add(one.endedNanos()));
        times.forEach((brokerName, at) -> acknowledged.put(
                brokerName, at.stream().mapToLong(Long::longValue).sorted().toArray()));
    }

    // ---- Stored messages

    private void checkStored(Replica replica) {
        var places = replica.places(messages.keySet(), findings);
        for (var message : history.messages())
            checkFate(replica.node(), message, places.getOrDefault(message.id(), List.of()));
    }

    private void checkFate(String node, DeferredMessage message, List<MessagePlace> places) {
        var who = node + " " + message.id();
        if (message.fate() == Fate.DELIVERED && places.isEmpty())
            findings.add(ViolationKind.LOST, who + ", committed or due");
        if (message.fate() == Fate.WITHHELD && !places.isEmpty())
            findings.add(ViolationKind.WITHHELD_BUT_STORED, who + " at " + places);
        int attempts = Math.max(1, message.sent().attempts());
        if (places.size() > attempts)
            findings.add(ViolationKind.UNEXPLAINED_COPIES, who + " at " + places + ", sent " + attempts + " times");
    }

    // ---- Delivered messages

    private void checkDeliveries() {
        var first = new HashMap<MessagePlace, DeliveredMessage>();
        for (var delivery : history.deliveries())
            first.merge(delivery.place(), delivery, (one, other) -> one.atNanos() - other.atNanos() <= 0 ? one : other);
        var ids = new HashSet<SentMessageId>();
        for (var delivery : first.values()) {
            var message = delivery.id().flatMap(id -> Optional.ofNullable(messages.get(id)));
            if (message.isEmpty())
                findings.add(ViolationKind.UNSTABLE_READS, delivery.group() + " got " + delivery.place());
            else {
                ids.add(message.get().id());
                checkWanted(delivery, message.get());
                checkTime(delivery, message.get());
            }
        }
        for (var message : history.messages())
            if (message.fate() == Fate.DELIVERED
                    && OrderApplication.isWanted(message.id())
                    && !ids.contains(message.id()))
                findings.add(ViolationKind.GAPS, "the SQL92 consumer never received " + message.id());
    }

    private void checkWanted(DeliveredMessage delivery, DeferredMessage message) {
        if (!OrderApplication.isWanted(message.id()))
            findings.add(ViolationKind.WRONG_TAG, delivery.group() + " got " + message.id());
    }

    private void checkTime(DeliveredMessage delivery, DeferredMessage message) {
        if (message.delay().isZero()) return;
        long early = message.sent().beganNanos() + message.delay().toNanos() - delivery.atNanos();
        if (early > MAX_EARLY.toNanos())
            findings.add(ViolationKind.EARLY, message.id() + " by " + Duration.ofNanos(early));
        // A delay counts from a request's arrival. One that the client gave up on may arrive much later, for example
        // when a paused node resumes.
        if (!message.sent().isAcknowledged() || message.sent().attempts() > 1) return;
        long due = message.sent().endedNanos() + message.delay().toNanos();
        var late = served(delivery.place().queue().broker(), due, storedNanos(delivery));
        if (late.compareTo(MAX_LATE) > 0)
            findings.add(
                    ViolationKind.LATE,
                    message.id() + " by " + late + " during which its broker name was acknowledging sends");
    }

    /// Returns the time at which the leader stored the message. The leader's clock may be ahead, so the result is
    /// never later than the message's delivery.
    private static long storedNanos(DeliveredMessage delivery) {
        return Math.min(delivery.storedNanos(), delivery.atNanos());
    }

    /// Returns how long a shard was available in the given interval.
    private Duration served(String brokerName, long fromNanos, long toNanos) {
        var at = acknowledged.getOrDefault(brokerName, new long[0]);
        int next = Arrays.binarySearch(at, fromNanos);
        long served = 0;
        long last = fromNanos;
        for (int i = next < 0 ? -next - 1 : next; i < at.length && at[i] - toNanos < 0; i++) {
            if (at[i] - last < LONGEST_PAUSE.toNanos()) served += at[i] - last;
            last = at[i];
        }
        return Duration.ofNanos(served);
    }
}
