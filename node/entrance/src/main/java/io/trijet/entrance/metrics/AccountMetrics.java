// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.metrics;

import io.prometheus.metrics.model.snapshots.Labels;
import io.trijet.protocol.body.Account;
import io.trijet.protocol.body.Drop;
import io.trijet.replication.Leadership;
import io.trijet.shard.view.NodeView;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;

/// Writes the accounts of consumer groups. To keep the number of series low, only leaders report them, figures of 0 are
/// omitted, and owed messages are summed over a group's topics. Not shared between scrapes.
record AccountMetrics(NodeView view, MetricLines out) {
    private static final String CONSUMER_GROUP = "consumer_group";

    /// Writes the metrics on consumer groups' outstanding and dropped messages. `failing` lists the groups whose
    /// attempts to consume all fail.
    void write(List<String> failing) {
        var led = view.shards().stream()
                .filter(shard -> shard.replication().leadership() instanceof Leadership.Leading)
                .toList();
        var resets = new LinkedHashMap<Labels, Long>();
        for (var shard : led) owed(shard, resets);
        resets.forEach((labels, count) ->
                out.write("trijet_consumer_pending_resets", "Queues with a pending reset.", labels, (double) count));
        drops(led, "trijet_consumer_dropped_messages_total", "Dropped messages, by reason.", Drop::count);
        drops(
                led,
                "trijet_consumer_last_drop_seconds",
                "Unix time of the last drop.",
                drop -> drop.lastMillis() / 1000);
        for (var group : failing)
            out.write(
                    "trijet_consumer_failing",
                    "1 for up to 100 groups that only fail.",
                    Labels.of(CONSUMER_GROUP, group),
                    1);
    }

    /// Writes each consumer group's outstanding messages in one shard, by state; a count that is not known yet is
    /// NaN. Also adds each group's number of pending offset resets to `resets`.
    private void owed(NodeView.ShardView shard, Map<Labels, Long> resets) {
        boolean isComplete = shard.accounts().isComplete();
        var byGroup = shard.accounts().byGroup();
        for (var group : shard.accounts().groups()) {
            var accounts = byGroup.apply(group);
            var labels = Labels.of("group", shard.name(), CONSUMER_GROUP, group);
            owed(labels, "unread", sum(accounts, Account::unread));
            owed(labels, "in_flight", sum(accounts, Account::inFlight));
            owed(labels, "retrying", isComplete ? sum(accounts, Account::retrying) : Double.NaN);
            owed(labels, "delayed", isComplete ? sum(accounts, Account::delayed) : Double.NaN);
            owed(labels, "undecided", isComplete ? sum(accounts, Account::undecided) : Double.NaN);
            long resetCount =
                    accounts.stream().mapToLong(Account::pendingResets).sum();
            if (resetCount > 0) resets.put(labels, resetCount);
        }
    }

    private static double sum(List<Account> accounts, ToLongFunction<Account> figure) {
        return (double) accounts.stream().mapToLong(figure).sum();
    }

    private void owed(Labels labels, String state, double count) {
        if (count != 0)
            out.write(
                    "trijet_consumer_owed_messages",
                    "Owed messages, by state; absent if none.",
                    labels.add("state", state),
                    count);
    }

    private void drops(List<NodeView.ShardView> led, String name, String help, ToLongFunction<Drop> figure) {
        for (var shard : led)
            for (var drop : shard.state().drops()) {
                var labels = Labels.of("group", shard.name(), CONSUMER_GROUP, drop.group())
                        .add("topic", drop.topic())
                        .add("reason", drop.reason().label());
                out.write(name, help, labels, (double) figure.applyAsLong(drop));
            }
    }
}
