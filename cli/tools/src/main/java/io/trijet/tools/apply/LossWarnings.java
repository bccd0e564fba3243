// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.apply;

import io.trijet.protocol.body.Account;
import io.trijet.protocol.body.Accounts;
import io.trijet.protocol.body.Drop;
import io.trijet.protocol.body.TopicConfig;
import io.trijet.protocol.body.TopicStats;
import io.trijet.protocol.edit.Difference;
import io.trijet.protocol.setting.TopicSettings;
import io.trijet.tools.exit.Failure;
import io.trijet.tools.wire.TopicAdmin;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;

/// Reports how many messages a change of a topic deletes or hides. Queries the leaders, and changes nothing.
///
/// A number that a leader does not return, for any reason, is reported as unknown.
record LossWarnings(TopicAdmin admin, long nowMillis) {
    private static final int MAX_NAMED = 5;

    /// The topic's config on one shard, before and after the change.
    private record Step(String broker, TopicConfig before, TopicConfig after) {}

    /// Counts the affected messages on one shard.
    private interface Counter {
        MessageCount count(Step step, TopicStats stats) throws Failure;
    }

    List<String> of(Difference.OfTopic change) {
        var steps = new ArrayList<Step>();
        change.before()
                .forEach((broker, before) ->
                        steps.add(new Step(broker, before, change.after().getOrDefault(broker, before))));
        var warnings = change.after().isEmpty() ? deletion(steps) : limits(steps);
        return warnings.stream()
                .map(text -> "topic " + change.name() + ": " + text)
                .toList();
    }

    private List<String> deletion(List<Step> steps) {
        var stored = sum(steps, (_, stats) -> inQueues(stats, _ -> true)).stored();
        return List.of("deleting it deletes "
                + (stored.isPresent() ? "its " + stored.getAsLong() : "an unknown number of") + " messages"
                + accounts(steps)
                        .map(LossWarnings::owed)
                        .orElse(", and an unknown number of delayed and undecided ones"));
    }

    private Optional<List<Accounts>> accounts(List<Step> steps) {
        var all = new ArrayList<Accounts>();
        for (var step : steps) {
            try {
                var answer = admin.accounts(step.broker, step.before.name());
                if (!answer.isComplete()) return Optional.empty();
                all.add(answer);
            } catch (Failure _) {
                return Optional.empty();
            }
        }
        return Optional.of(all);
    }

    private static String owed(List<Accounts> answers) {
        var accounts =
                answers.stream().flatMap(each -> each.accounts().stream()).toList();
        var ofTopic =
                accounts.stream().filter(each -> each.group().equals(Drop.ANY)).toList();
        long delayed = ofTopic.stream().mapToLong(Account::delayed).sum();
        long undecided = ofTopic.stream().mapToLong(Account::undecided).sum();
        long retrying = accounts.stream().mapToLong(Account::retrying).sum();
        var byGroup = new TreeMap<String, Long>();
        for (var each : accounts)
            if (!each.group().equals(Drop.ANY) && each.owed() > 0) byGroup.merge(each.group(), each.owed(), Long::sum);
        var most = byGroup.entrySet().stream()
                .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
                .limit(MAX_NAMED)
                .map(each -> each.getValue() + " to " + each.getKey())
                .collect(Collectors.joining(", "));
        return (delayed + undecided == 0 ? "" : ", and " + delayed + " delayed and " + undecided + " undecided ones")
                + (most.isEmpty() ? "" : "; still owed: " + most)
                + (byGroup.size() > MAX_NAMED ? ", and some to " + (byGroup.size() - MAX_NAMED) + " more groups" : "")
                + (retrying == 0 ? "" : " (" + retrying + " retrying)")
                + (answers.stream().anyMatch(Accounts::omitsGroups)
                        ? "; groups that you may not see also consume it"
                        : "");
    }

    private List<String> limits(List<Step> steps) {
        var warnings = new ArrayList<String>();
        shorterTime(steps).ifPresent(warnings::add);
        var timeless = where(steps, (was, is) -> time(was).isPresent() && time(is).isEmpty());
        if (!timeless.isEmpty())
            warnings.add("without its retention of " + TopicSettings.RETENTION.textIn(timeless.getFirst().before)
                    + " the topic falls back to the log's retention; if that is shorter, this deletes "
                    + sum(timeless, (_, stats) -> MessageCount.someOf(stored(stats, _ -> true))));
        var smaller = where(steps, (was, is) -> bytes(is) < bytes(was));
        if (!smaller.isEmpty())
            warnings.add("a retention size of " + TopicSettings.RETENTION_SIZE.textIn(smaller.getFirst().after)
                    + " deletes " + sum(smaller, this::tooLarge).roughly() + " now");
        var narrower = where(steps, (was, is) -> is.readQueues() < was.readQueues());
        var hidden = sum(narrower, (step, stats) -> inQueues(stats, queueId -> queueId >= step.after.readQueues()));
        if (!hidden.isZero()) warnings.add("reducing the read queues hides " + hidden + " from consumers");
        return warnings;
    }

    /// Returns a warning if the change shortens the topic's retention time. If the topic used the commit log's
    /// retention so far, it is unknown whether the new time is shorter. In that case, warns only if messages may be
    /// deleted immediately.
    private Optional<String> shorterTime(List<Step> steps) {
        var shorter = where(
                steps,
                (was, is) -> time(is).filter(next ->
                                time(was).map(last -> next.compareTo(last) < 0).orElse(true))
                        .isPresent());
        var count = sum(shorter, this::tooOld);
        if (count.isZero()
                && shorter.stream().allMatch(step -> time(step.before).isEmpty())) return Optional.empty();
        return Optional.of("a retention of " + TopicSettings.RETENTION.textIn(shorter.getFirst().after) + " deletes "
                + count + " now, and the others when they reach that age");
    }

    private MessageCount tooOld(Step step, TopicStats stats) throws Failure {
        long oldestMillis = nowMillis - time(step.after).orElseThrow().toMillis();
        long stored = stored(stats, _ -> true);
        long old = 0;
        for (var queue : stats.queues().entrySet()) {
            var range = queue.getValue();
            if (range.minOffset() == range.maxOffset()) continue;
            var first = admin.firstOffsetFrom(
                    step.broker, step.before.name(), queue.getKey().queueId(), oldestMillis);
            if (first.isEmpty()) return MessageCount.someOf(stored);
            old += Math.clamp(first.getAsLong(), range.minOffset(), range.maxOffset()) - range.minOffset();
        }
        return MessageCount.of(old, stored);
    }

    /// Estimates how many messages exceed the new retention size. The newest message is always retained.
    private MessageCount tooLarge(Step step, TopicStats stats) throws Failure {
        long stored = stored(stats, _ -> true);
        var bytes = admin.estimatedBytes(step.broker, step.before.name());
        if (stored == 0 || bytes.orElse(0) == 0) return MessageCount.someOf(stored);
        long fitting = (long) ((double) stored * bytes(step.after) / bytes.getAsLong());
        return MessageCount.of(stored - Math.clamp(fitting, 1, stored), stored);
    }

    private MessageCount sum(List<Step> steps, Counter counter) {
        var sum = MessageCount.NONE;
        for (var step : steps) {
            try {
                sum = sum.plus(counter.count(step, admin.stats(step.broker, step.before.name())));
            } catch (Failure _) {
                return MessageCount.UNKNOWN;
            }
        }
        return sum;
    }

    private static List<Step> where(List<Step> steps, BiPredicate<TopicConfig, TopicConfig> condition) {
        return steps.stream()
                .filter(step -> condition.test(step.before, step.after))
                .toList();
    }

    private static MessageCount inQueues(TopicStats stats, IntPredicate queueIds) {
        return MessageCount.of(stored(stats, queueIds), stored(stats, _ -> true));
    }

    private static long stored(TopicStats stats, IntPredicate queueIds) {
        return stats.queues().entrySet().stream()
                .filter(queue -> queueIds.test(queue.getKey().queueId()))
                .mapToLong(
                        queue -> queue.getValue().maxOffset() - queue.getValue().minOffset())
                .sum();
    }

    private static Optional<Duration> time(TopicConfig topic) {
        return TopicSettings.RETENTION.valueIn(topic);
    }

    private static long bytes(TopicConfig topic) {
        return TopicSettings.RETENTION_SIZE.valueIn(topic).orElse(Long.MAX_VALUE);
    }
}
