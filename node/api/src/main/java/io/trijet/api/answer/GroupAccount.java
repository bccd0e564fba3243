// SPDX-License-Identifier: Apache-2.0
package io.trijet.api.answer;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.trijet.protocol.body.Account;
import io.trijet.protocol.body.Accounts;
import io.trijet.protocol.body.Drop;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// What a consumer group is owed and what was dropped for it, summed over all broker names. `dropped` is empty while
/// drops are not counted, which is before an upgrade is finished.
public record GroupAccount(
        List<OwedTopic> topics, Optional<List<DroppedMessages>> dropped, List<WaitingReset> pendingResets) {
    /// The messages of one topic that the group has yet to consume. `Account` defines the counts.
    public record OwedTopic(String topic, long unread, long inFlight, long retrying, long delayed, long undecided) {
        private static OwedTopic of(Account one) {
            return new OwedTopic(
                    one.topic(), one.unread(), one.inFlight(), one.retrying(), one.delayed(), one.undecided());
        }

        private OwedTopic plus(OwedTopic other) {
            return new OwedTopic(
                    topic,
                    unread + other.unread,
                    inFlight + other.inFlight,
                    retrying + other.retrying,
                    delayed + other.delayed,
                    undecided + other.undecided);
        }

        public long owed() {
            return unread + inFlight + retrying + delayed + undecided;
        }
    }

    /// The number of messages that a consumer group lost for one reason. An empty `topic` means any topic. If
    /// `exact` is false, the number is a lower bound.
    public record DroppedMessages(String topic, String reason, long messages, boolean exact, long lastMillis) {}

    /// A consumer offset reset that has not taken effect yet. `to` is the target offset. `reason` is a code for why
    /// the reset is pending, and `text` explains it.
    public record WaitingReset(
            String topic, @JsonProperty("group") String brokerName, int queue, long to, String reason, String text) {}

    /// A consumer group's message counts over all topics. `owed` counts the messages still to be consumed,
    /// including those that are `retrying`. If `exact` is false, `dropped` is a lower bound.
    public record AccountTotals(long owed, long retrying, long dropped, boolean exact) {}

    /// Sums the responses of all shards. Returns empty if any is incomplete, because a partial sum would be
    /// mistaken for the total.
    public static Optional<GroupAccount> of(Map<String, Accounts> byBrokerName) {
        var all = byBrokerName.values();
        if (!all.stream().allMatch(Accounts::isComplete)) return Optional.empty();
        var topics = new TreeMap<String, OwedTopic>();
        var resets = new ArrayList<WaitingReset>();
        byBrokerName.forEach((name, accounts) -> {
            for (var one : accounts.accounts())
                if (one.owed() > 0) topics.merge(one.topic(), OwedTopic.of(one), OwedTopic::plus);
            for (var one : accounts.resets())
                resets.add(new WaitingReset(
                        one.topic(),
                        name,
                        one.queueId(),
                        one.queueOffset(),
                        one.reason().label(),
                        one.reason().explanation()));
        });
        return Optional.of(new GroupAccount(List.copyOf(topics.values()), dropped(all), resets));
    }

    private static Optional<List<DroppedMessages>> dropped(Collection<Accounts> all) {
        if (!all.stream().allMatch(Accounts::countsDrops)) return Optional.empty();
        var sums = new TreeMap<Drop, Drop>(Comparator.comparing(Drop::topic).thenComparing(Drop::reason));
        for (var accounts : all) for (var drop : accounts.drops()) sums.merge(drop, drop, Drop::plus);
        return Optional.of(sums.values().stream()
                .map(sum -> new DroppedMessages(
                        sum.topic(), sum.reason().label(), sum.count(), sum.isExact(), sum.lastMillis()))
                .toList());
    }

    public AccountTotals totals() {
        var drops = dropped.orElse(List.of());
        return new AccountTotals(
                topics.stream().mapToLong(OwedTopic::owed).sum(),
                topics.stream().mapToLong(OwedTopic::retrying).sum(),
                drops.stream().mapToLong(DroppedMessages::messages).sum(),
                dropped.isPresent() && drops.stream().allMatch(DroppedMessages::exact));
    }
}
