// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation.checker;

import io.trijet.shard.state.RetryQueues;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;

/// Checks the messages that one group popped: each is held by one consumer at a time, is redelivered until it is
/// acknowledged or has failed too often, and is never delivered after that.
///
/// A pop without a response may have taken any message, so each such pop can account for one attempt at any message.
public final class PoppedMessages {
    /// One delivery of a message, with the pop that returned it.
    private record PopDelivery(ClientCall.Pop pop, ClientCall.Given given) {}

    /// The history of the message at one queue offset.
    private static final class Timeline {
        private final List<PopDelivery> deliveries = new ArrayList<>();
        private final List<ClientCall.Acknowledge> acknowledged = new ArrayList<>();
        private final List<ClientCall.Postpone> postponed = new ArrayList<>();

        boolean mayBeAcknowledged() {
            return acknowledged.stream().anyMatch(call -> call.outcome() != SendOutcome.FAIL);
        }

        @Override
        public String toString() {
            var given = deliveries.stream()
                    .map(delivery ->
                            delivery.given.attempt() + " by " + delivery.pop.node() + " in " + delivery.pop.span())
                    .toList();
            return "attempts " + given + ", " + acknowledged + ", " + postponed;
        }
    }

    private record Place(QueueId queue, long queueOffset) implements Comparable<Place> {
        @Override
        public int compareTo(Place other) {
            int byQueue = queue.compareTo(other.queue);
            return byQueue != 0 ? byQueue : Long.compare(queueOffset, other.queueOffset);
        }
    }

    private final String group;
    private final int attempts;
    private final long slackNanos;
    private final Map<Place, Timeline> timelines = new TreeMap<>();
    private final List<ClientCall.Pop> lost;

    /// Creates the check. `attempts` is the maximum number of deliveries per message, and `slackNanos` the
    /// tolerated clock error of the nodes.
    public PoppedMessages(ClientHistory history, String group, int attempts, long slackNanos) {
        this.group = group;
        this.attempts = attempts;
        this.slackNanos = slackNanos;
        var pops = history.of(ClientCall.Pop.class)
                .filter(pop -> pop.group().equals(group))
                .toList();
        lost = pops.stream().filter(pop -> !pop.isAnswered()).toList();
        for (var pop : pops)
            for (var given : pop.messages())
                of(given.queue(), given.message().queueOffset()).deliveries.add(new PopDelivery(pop, given));
        history.of(ClientCall.Acknowledge.class)
                .filter(call -> call.group().equals(group))
                .forEach(call ->
                        of(call.queue(), call.queueOffset()).acknowledged.add(call));
        history.of(ClientCall.Postpone.class)
                .filter(call -> call.group().equals(group))
                .forEach(call -> of(call.queue(), call.queueOffset()).postponed.add(call));
        timelines
                .values()
                .forEach(timeline -> timeline.deliveries.sort(
                        Comparator.comparingInt(delivery -> delivery.given().attempt())));
    }

    private Timeline of(QueueId queue, long queueOffset) {
        return timelines.computeIfAbsent(new Place(queue, queueOffset), _ -> new Timeline());
    }

    /// Checks that no message was delivered while invisible or after its acknowledgement, and that its attempts are
    /// counted correctly.
    public void checkDeliveries(Consumer<String> violated) {
        timelines.forEach((place, timeline) -> {
            Consumer<String> report = what -> violated.accept(group + " popped " + place + ": " + what);
            checkAcknowledged(timeline, report);
            checkAttempts(timeline, report);
            for (int i = 1; i < timeline.deliveries.size(); i++)
                checkExclusive(timeline, timeline.deliveries.get(i - 1), timeline.deliveries.get(i), report);
        });
    }

    private static void checkAcknowledged(Timeline timeline, Consumer<String> report) {
        var first = timeline.acknowledged.stream()
                .filter(call -> call.outcome() == SendOutcome.OK)
                .min(Comparator.comparingLong(call -> call.span().endedNanos()));
        if (first.isEmpty()) return;
        for (var delivery : timeline.deliveries)
            if (delivery.pop.span().startedNanos() > first.get().span().endedNanos())
                report.accept("delivered by " + delivery.pop.span() + " although " + first.get());
    }

    private void checkAttempts(Timeline timeline, Consumer<String> report) {
        int before = 0;
        for (var delivery : timeline.deliveries) {
            int attempt = delivery.given.attempt();
            int unknown = attempt - before - 1;
            if (unknown < 0)
                report.accept("delivered twice as attempt " + attempt + ", the second time by " + delivery.pop.span());
            else if (unknown > lostBefore(delivery.pop))
                report.accept("attempt " + attempt + " follows " + before + " at " + delivery.pop.span());
            if (attempt > attempts) report.accept("attempt " + attempt + " of " + attempts);
            before = attempt;
        }
    }

    private long lostBefore(ClientCall.Pop pop) {
        return lost.stream()
                .filter(each -> each.broker().equals(pop.broker()))
                .filter(each -> each.span().startedNanos() < pop.span().endedNanos())
                .count();
    }

    private void checkExclusive(Timeline timeline, PopDelivery one, PopDelivery next, Consumer<String> report) {
        long nextNanos = next.pop.span().endedNanos();
        long visibleNanos = one.pop.span().startedNanos() + one.pop.invisibleNanos();
        for (var change : timeline.postponed) {
            if (change.attempt() != one.given.attempt()) continue;
            long changedNanos = change.span().startedNanos() + change.invisibleNanos();
            visibleNanos = switch (change.outcome()) {
                case OK -> changedNanos;
                case UNKNOWN, STORED -> Math.min(visibleNanos, changedNanos);
                case FAIL -> visibleNanos;
            };
        }
        if (nextNanos < visibleNanos - slackNanos)
            report.accept("held by " + one.pop.client() + " until " + visibleNanos + " ns, but delivered to "
                    + next.pop.client() + " at " + nextNanos);
    }

    /// Checks that only messages that exhausted their attempts were dead-lettered, and returns their number.
    public int checkDead(ReplicaContents dead, Consumer<String> violated) {
        Set<String> ids = ids(dead);
        Map<String, Integer> given = new TreeMap<>();
        for (var timeline : timelines.values())
            for (var delivery : timeline.deliveries)
                given.merge(delivery.given.message().id(), delivery.given.attempt(), Math::max);
        for (var id : ids) {
            int known = given.getOrDefault(id, 0);
            if (known + lost.size() < attempts)
                violated.accept(group + " has " + id + " among its dead letters after attempt " + known);
        }
        return ids.size();
    }

    /// Checks that each stored message was delivered until it was acknowledged or dead-lettered. Call once the
    /// group has popped everything.
    public void checkDone(ReplicaContents stored, ReplicaContents dead, Consumer<String> violated) {
        checkDone(stored, _ -> true, dead, violated);
    }

    /// Checks that each stored message in the queues that match `isOwed` was acknowledged or dead-lettered.
    public void checkDone(
            ReplicaContents stored, Predicate<QueueId> isOwed, ReplicaContents dead, Consumer<String> violated) {
        Set<String> ids = ids(dead);
        stored.messages().forEach((queue, messages) -> {
            if (!isOwed.test(queue)) return;
            for (var message : messages) {
                var timeline = of(queue, message.queueOffset());
                if (!timeline.mayBeAcknowledged() && !ids.contains(message.id()))
                    violated.accept(group + " did not receive " + message + " of " + queue
                            + " until it was acknowledged or dead-lettered: " + timeline);
            }
        });
    }

    /// Checks, once the group has popped everything, that each copy in its retry topic was delivered as a message
    /// of `topic` until it was acknowledged or dead-lettered again.
    public void checkRedriven(ReplicaContents copies, String topic, ReplicaContents dead, Consumer<String> violated) {
        copies.messages().forEach((queue, messages) -> {
            var alias = new QueueId(queue.broker(), topic, RetryQueues.FIRST_ALIAS + queue.queueId());
            var letters = dead.messages().entrySet().stream()
                    .filter(each -> each.getKey().broker().equals(queue.broker()))
                    .flatMap(each -> each.getValue().stream())
                    .toList();
            for (var copy : messages) {
                var timeline = of(alias, copy.queueOffset());
                boolean isDeadAgain = timeline.deliveries.size() + lost.size() >= attempts
                        && letters.stream()
                                .anyMatch(
                                        letter -> letter.id().equals(copy.id()) && letter.position() > copy.position());
                if (!timeline.mayBeAcknowledged() && !isDeadAgain)
                    violated.accept(group + " did not receive the redriven " + copy
                            + " until it was acknowledged or dead-lettered: " + timeline);
            }
        });
    }

    /// Checks that requests to redrive a dead letter for the first time have stored one copy at most.
    public static void checkRedrivenOnce(ReplicaContents copies, Consumer<String> violated) {
        copies.redrives().forEach((letter, count) -> {
            if (count > 1) violated.accept("dead letter " + letter + " was redriven " + count + " times");
        });
    }

    /// Returns the number of redriven messages that the group received.
    public long redrivenCount() {
        return timelines.entrySet().stream()
                .filter(each -> each.getKey().queue.queueId() >= RetryQueues.FIRST_ALIAS)
                .filter(each -> !each.getValue().deliveries.isEmpty())
                .count();
    }

    private static Set<String> ids(ReplicaContents contents) {
        Set<String> ids = new HashSet<>();
        for (var messages : contents.messages().values()) for (var message : messages) ids.add(message.id());
        return ids;
    }
}
