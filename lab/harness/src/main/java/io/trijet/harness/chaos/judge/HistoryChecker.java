// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.chaos.judge;

import io.trijet.harness.evidence.DeliveredMessage;
import io.trijet.harness.evidence.MessagePlace;
import io.trijet.harness.evidence.QueueName;
import io.trijet.harness.evidence.SentMessage;
import io.trijet.harness.evidence.SentMessageId;
import io.trijet.tools.wire.AckStatus;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// Checks a recorded history against the guarantees. Pure: the same history gives the same findings.
///
/// The checks of the replicas' contents establish that each queue's final log is a single sequence;
/// `checkRealTimeOrder` establishes that appends to it are linearizable.
public final class HistoryChecker {
    private final History history;
    private final Findings findings = new Findings();
    private final Map<SentMessageId, SentMessage> ledger = new HashMap<>();
    private final Map<MessagePlace, SentMessageId> log = new HashMap<>();
    /// For each lost acknowledged message, the nodes that lack it.
    private final Map<SentMessage, List<String>> lacking = new LinkedHashMap<>();

    private HistoryChecker(History history) {
        this.history = history;
        for (var sent : history.sent()) ledger.put(sent.id(), sent);
        for (var replica : history.replicas())
            replica.queues()
                    .forEach((queue, entries) -> entries.forEach(entry ->
                            entry.id().ifPresent(id -> log.putIfAbsent(new MessagePlace(queue, entry.offset()), id))));
    }

    public static Findings of(History history) {
        var checker = new HistoryChecker(history);
        for (var replica : history.replicas()) {
            checker.checkDense(replica);
            checker.checkStored(replica);
        }
        for (var replica : history.orders().replicas()) checker.checkDense(replica);
        for (var replica : history.pops().replicas()) checker.checkDense(replica);
        checker.checkLost();
        checker.checkEqual(history.replicas());
        checker.checkEqual(history.orders().replicas());
        checker.checkEqual(history.pops().replicas());
        if (!history.isIdentical()) checker.findings.add(ViolationKind.DIFFERENT, "the logs' checksums differ");
        checker.checkRealTimeOrder();
        checker.checkStreams();
        checker.checkDeliveries();
        checker.checkGaps();
        checker.checkOffsets();
        OrderChecker.check(history.orders(), history.sent(), checker.findings);
        history.pops().check(checker.findings);
        for (var term : history.contested()) checker.findings.add(ViolationKind.CONTESTED_TERMS, term);
        for (var name : history.gone()) checker.findings.add(ViolationKind.FOUNDED_AND_GONE, name);
        return checker.findings;
    }

    /// Returns the number of duplicates in the log, which result from the client's retries.
    public static long duplicateCount(History history) {
        var checker = new HistoryChecker(history);
        var copies = new HashMap<SentMessageId, Integer>();
        checker.log.values().forEach(id -> copies.merge(id, 1, Integer::sum));
        return copies.values().stream().mapToLong(count -> count - 1).sum();
    }

    private void checkDense(Replica replica) {
        replica.queues().forEach((queue, entries) -> {
            long expected = 0;
            for (var entry : entries) {
                if (entry.offset() != expected)
                    findings.add(
                            ViolationKind.HOLES,
                            replica.node() + " " + new MessagePlace(queue, entry.offset()) + " after " + expected);
                expected = entry.offset() + 1;
            }
        });
    }

    private void checkEqual(List<Replica> replicas) {
        if (replicas.isEmpty()) return;
        var first = replicas.getFirst();
        for (var other : replicas) {
            var queues = new HashSet<QueueName>(first.queues().keySet());
            queues.addAll(other.queues().keySet());
            for (var queue : queues) checkEqual(queue, first, other);
        }
    }

    private void checkEqual(QueueName queue, Replica one, Replica other) {
        var left = one.queues().getOrDefault(queue, List.of());
        var right = other.queues().getOrDefault(queue, List.of());
        if (left.size() != right.size())
            findings.add(
                    ViolationKind.DIFFERENT,
                    queue + ": " + one.node() + " has " + left.size() + ", " + other.node() + " has " + right.size());
        for (int i = 0; i < Math.min(left.size(), right.size()); i++)
            if (!left.get(i).equals(right.get(i)))
                findings.add(
                        ViolationKind.DIFFERENT,
                        new MessagePlace(queue, left.get(i).offset()) + " on " + one.node() + ", " + other.node());
    }

    private void checkStored(Replica replica) {
        var places = replica.places(ledger.keySet(), findings);
        for (var sent : history.sent()) checkSend(replica, sent, places.getOrDefault(sent.id(), List.of()));
    }

    private void checkSend(Replica replica, SentMessage sent, List<MessagePlace> places) {
        var who = replica.node() + " " + sent.id();
        if (sent.outcome() == AckStatus.FAILED && !places.isEmpty())
            findings.add(ViolationKind.FAILED_BUT_STORED, who + " at " + places + ": " + sent.why());
        if (sent.isAcknowledged() && places.isEmpty())
            lacking.computeIfAbsent(sent, _ -> new ArrayList<>()).add(replica.node());
        else if (sent.isAcknowledged() && !places.contains(sent.place().orElseThrow()))
            findings.add(
                    ViolationKind.MISPLACED,
                    who + " at " + places + ", acknowledged at " + sent.place().orElseThrow());
        if (places.size() > Math.max(1, sent.attempts()))
            findings.add(
                    ViolationKind.UNEXPLAINED_COPIES, who + " at " + places + ", sent " + sent.attempts() + " times");
    }

    /// Reports each lost message once, however many replicas lack it.
    private void checkLost() {
        lacking.forEach((sent, nodes) -> findings.add(
                ViolationKind.LOST,
                sent.id() + " at " + sent.place().orElseThrow() + ", missing on " + String.join(", ", nodes)));
    }

    /// Returns the messages that are stored at their acknowledged offsets, by queue and in offset order.
    private Map<QueueName, List<SentMessage>> inPlace() {
        var queues = new TreeMap<QueueName, List<SentMessage>>();
        for (var sent : history.sent()) {
            if (!sent.isAcknowledged()) continue;
            var place = sent.place().orElseThrow();
            if (sent.id().equals(log.get(place)))
                queues.computeIfAbsent(place.queue(), _ -> new ArrayList<>()).add(sent);
        }
        var byOffset = Comparator.comparingLong(
                (SentMessage sent) -> sent.place().orElseThrow().offset());
        queues.values().forEach(queue -> queue.sort(byOffset));
        return queues;
    }

    /// Checks real-time order: a message sent after another was acknowledged must not have a lower offset in the
    /// same queue. Scans each queue backwards.
    private void checkRealTimeOrder() {
        for (var queue : inPlace().values()) {
            var earliest = queue.getLast();
            for (var sent : queue.reversed()) {
                if (earliest.endedNanos() - sent.beganNanos() < 0)
                    findings.add(
                            ViolationKind.REORDERED, sent.id() + " before " + earliest.id() + " in " + sent.place());
                if (sent.endedNanos() - earliest.endedNanos() < 0) earliest = sent;
            }
        }
    }

    private void checkStreams() {
        for (var queue : inPlace().values()) {
            var last = new HashMap<Integer, Integer>();
            for (var sent : queue) {
                var before = last.merge(sent.id().stream(), sent.id().sequence(), Math::max);
                if (before > sent.id().sequence())
                    findings.add(
                            ViolationKind.UNORDERED_STREAM, sent.id() + " behind " + before + " in " + sent.place());
            }
        }
    }

    private void checkDeliveries() {
        for (var delivery : history.deliveries()) {
            if (delivery.id().isEmpty() || !delivery.id().get().equals(log.get(delivery.place())))
                findings.add(
                        ViolationKind.UNSTABLE_READS,
                        delivery.group() + " received " + delivery.id() + " from " + delivery.place() + ", which holds "
                                + log.get(delivery.place()));
            else if (delivery.group().equals(history.tagged())
                    && !SentMessage.hasTagA(delivery.id().get()))
                findings.add(
                        ViolationKind.WRONG_TAG,
                        delivery.group() + " got " + delivery.id().get());
        }
    }

    private void checkOffsets() {
        var ends = new HashMap<QueueName, Long>();
        var committed = new HashMap<String, Long>();
        for (var seen : history.observations()) {
            long end = ends.merge(seen.queue(), seen.end(), Math::max);
            if (end > seen.end())
                findings.add(ViolationKind.ENDS_WENT_BACK, seen.queue() + " from " + end + " to " + seen.end());
            var key = seen.group() + " in " + seen.queue();
            long reported = committed.merge(key, seen.committed(), Math::max);
            if (reported > seen.committed())
                findings.add(ViolationKind.OFFSETS_WENT_BACK, key + " from " + reported + " to " + seen.committed());
        }
    }

    private void checkGaps() {
        for (var group : history.groups()) {
            var places = deliveredPlaces(group);
            for (var sent : history.sent()) {
                if (!sent.isAcknowledged() || (group.equals(history.tagged()) && !SentMessage.hasTagA(sent.id())))
                    continue;
                var place = sent.place().orElseThrow();
                if (sent.id().equals(log.get(place)) && !places.contains(place))
                    findings.add(ViolationKind.GAPS, group + " never received " + sent.id() + " at " + place);
            }
        }
    }

    private Set<MessagePlace> deliveredPlaces(String group) {
        var places = new HashSet<MessagePlace>();
        for (var delivery : history.deliveries()) if (delivery.group().equals(group)) places.add(delivery.place());
        return places;
    }

    /// Everything that a chaos run recorded.
    ///
    /// `deliveries` and `observations` (polled offsets) are in arrival order. `contested` lists the terms with more
    /// than one leader. `gone` describes the topics and groups that are missing although their creation was
    /// acknowledged.
    ///
    /// `wasLeaderAlone` is true if a leader was observed without a replica, and so could not commit. `isIdentical`
    /// is true if the replicas' logs are equal byte for byte. `tagged` is the consumer group that subscribed to
    /// only one tag.
    public record History(
            List<SentMessage> sent,
            List<Replica> replicas,
            List<DeliveredMessage> deliveries,
            List<OffsetObservation> observations,
            List<String> contested,
            List<String> gone,
            boolean wasLeaderAlone,
            boolean isIdentical,
            List<String> groups,
            String tagged,
            OrderHistory orders,
            PopHistory pops) {}
}
