// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.chaos;

import io.trijet.harness.chaos.judge.HistoryChecker.History;
import io.trijet.harness.evidence.Gaps;
import io.trijet.harness.evidence.MessagePlace;
import io.trijet.harness.evidence.SentMessage;
import java.util.HashMap;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/// Computes the longest periods without an acknowledgement, and without a delivery of acknowledged messages. Pure.
final class OutageTimes {
    private OutageTimes() {}

    /// Returns the longest time without an acknowledgement in the given interval. Ignores the time after the last
    /// send completed.
    static long longestMillis(List<SentMessage> sent, long fromNanos, long toNanos) {
        long end = sent.stream().mapToLong(SentMessage::endedNanos).max().orElse(fromNanos);
        long until = end - toNanos < 0 ? end : toNanos;
        return until - fromNanos <= 0 ? 0 : Gaps.longestMillis(sent, fromNanos, until);
    }

    /// Returns the longest time without an acknowledgement, from the first acknowledgement to the end of the run.
    static long longestMillis(List<SentMessage> sent) {
        long from = sent.stream()
                .filter(SentMessage::isAcknowledged)
                .mapToLong(SentMessage::endedNanos)
                .min()
                .orElse(0);
        return longestMillis(sent, from, Long.MAX_VALUE);
    }

    /// Returns the longest time from a message's acknowledgement to its first delivery to a consumer group, in
    /// milliseconds.
    static long longestOfConsumers(History history) {
        record Delivery(String group, MessagePlace place) {}
        var first = new HashMap<Delivery, Long>();
        for (var given : history.deliveries())
            first.merge(new Delivery(given.group(), given.place()), given.atNanos(), Math::min);
        long longest = 0;
        for (var sent : history.sent()) {
            if (!sent.isAcknowledged()) continue;
            for (var group : history.groups()) {
                var at = first.get(new Delivery(group, sent.place().orElseThrow()));
                if (at != null) longest = Math.max(longest, at - sent.endedNanos());
            }
        }
        return TimeUnit.NANOSECONDS.toMillis(longest);
    }

    /// Returns the longest time without an acknowledgement from any one shard, in milliseconds. This is the outage
    /// seen by an application that must send to that shard.
    static long longestOfAnyShard(List<SentMessage> sent) {
        var byShard = sent.stream()
                .filter(SentMessage::isAcknowledged)
                .collect(Collectors.groupingBy(
                        one -> one.place().orElseThrow().queue().broker()));
        long end = sent.stream().mapToLong(SentMessage::endedNanos).max().orElse(0);
        return byShard.values().stream()
                .mapToLong(shard -> {
                    long from = shard.stream()
                            .mapToLong(SentMessage::endedNanos)
                            .min()
                            .orElse(end);
                    return Gaps.longestMillis(shard, from, end);
                })
                .max()
                .orElse(0);
    }
}
