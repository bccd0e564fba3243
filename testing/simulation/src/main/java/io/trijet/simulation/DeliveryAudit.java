// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.protocol.RequestCode;
import io.trijet.protocol.body.Account;
import io.trijet.protocol.body.Accounts;
import io.trijet.protocol.body.Drop;
import io.trijet.protocol.body.DropReason;
import io.trijet.simulation.checker.DeliveryLedger;
import io.trijet.simulation.checker.DeliveryLedger.Excuse;
import java.util.Collections;
import java.util.List;
import java.util.function.BooleanSupplier;

/// Waits until the applications are idle, then checks their ledgers and compares them with the cluster's accounts. In
/// each method, `when` labels the check in violation messages.
final class DeliveryAudit {
    /// The timeout for waits. It exceeds the sum of a dead consumer's lock expiry, a lost long poll and a pushed
    /// reset for each shard.
    private static final long TIMEOUT_NANOS = 130 * RunPlan.SECOND;

    private static final long POLL_MILLIS = 700;

    /// The accounts and dropped messages that the cluster reports for one group.
    record ReportedAccounts(List<Account> accounts, List<Drop> drops, boolean isComplete) {}

    private final Applications applications;

    DeliveryAudit(Applications applications) {
        this.applications = applications;
    }

    /// Resumes all subscribers, and checks that they receive every message and that the accounts match their
    /// ledgers.
    void settle(String when) {
        awaitNothingOwed(when);
        // Allow time for any unexpected message to arrive.
        applications.stage().pass(Subscriber.COMMIT_MILLIS + 1_500);
        compareAccounts(when);
    }

    void awaitNothingOwed(String when) {
        var all = applications.subscribers;
        applications.resumeAll();
        waitFor(() -> all.stream().allMatch(each -> each.ledger.isSettled() && !each.isResetting()));
        for (var each : all)
            each.ledger.checkSettled(when + ", in " + each.process().orElseThrow());
    }

    /// Waits until every subscriber that is neither stopped nor stalled has consumed the given messages.
    void awaitConsumed(List<Publisher.Published> messages) {
        var ids = Publisher.ids(messages);
        for (var each : applications.subscribers)
            if (each.isWorking())
                applications
                        .stage()
                        .await(each.group + " keeps up", () -> Collections.disjoint(each.ledger.owed(), ids));
    }

    /// Compares each group's accounts with its ledger. An account may overstate the owed messages until offsets are
    /// committed, but never understate them. Expired messages may not be counted until the next periodic sweep.
    void compareAccounts(String when) {
        for (var each : applications.clustered()) {
            var shown = accounts(each);
            long endNanos = applications.stage().world.nanos() + TIMEOUT_NANOS;
            while (isBehind(shown, each.ledger) && passBefore(endNanos)) shown = accounts(each);
            var owing = shown.accounts().stream()
                    .filter(account -> account.owed() > 0)
                    .toList();
            each.ledger.checkOwed(owedCount(shown), when + ": " + owing);
            for (var excuse : Excuse.values()) compareDrops(each.ledger, excuse, shown, when);
        }
    }

    private static boolean isBehind(ReportedAccounts shown, DeliveryLedger ledger) {
        long expiredCount = shown.drops().stream()
                .filter(drop -> drop.reason() == DropReason.RETENTION)
                .mapToLong(Drop::count)
                .sum();
        long excess = owedCount(shown) - ledger.owed().size();
        return !shown.isComplete()
                || excess > 0
                || (excess == 0 && expiredCount < ledger.droppedCount(Excuse.RETENTION));
    }

    private static long owedCount(ReportedAccounts shown) {
        return shown.accounts().stream().mapToLong(Account::owed).sum();
    }

    private static void compareDrops(DeliveryLedger ledger, Excuse excuse, ReportedAccounts shown, String when) {
        var drops = shown.drops().stream()
                .filter(drop -> drop.reason() == reason(excuse))
                .toList();
        // A cluster cannot count the messages that it has lost, but must mark the count as inexact.
        if (excuse == Excuse.DATA_LOSS && drops.stream().anyMatch(drop -> !drop.isExact())) return;
        long count = drops.stream().mapToLong(Drop::count).sum();
        long pooledCount = drops.stream()
                .filter(drop -> drop.topic().equals(Drop.ANY))
                .mapToLong(Drop::count)
                .sum();
        ledger.checkDropped(excuse, count - pooledCount, pooledCount, when + ": " + drops);
    }

    private static DropReason reason(Excuse excuse) {
        return switch (excuse) {
            case RETENTION -> DropReason.RETENTION;
            case RESET -> DropReason.RESET;
            case TOPIC_DELETED -> DropReason.DELETION;
            case DATA_LOSS -> DropReason.DATA_LOSS;
        };
    }

    /// Returns the accounts of the subscriber's group on all shards.
    ReportedAccounts accounts(Subscriber subscriber) {
        var request = ClientRequests.of(RequestCode.GET_ACCOUNTS, "consumerGroup", subscriber.group);
        var parts = applications.stage().cluster.shards().stream()
                .map(shard -> Accounts.fromJson(applications.operator().jsonWithRetry(shard, request)))
                .toList();
        return new ReportedAccounts(
                parts.stream().flatMap(part -> part.accounts().stream()).toList(),
                parts.stream().flatMap(part -> part.drops().stream()).toList(),
                parts.stream().allMatch(Accounts::isComplete));
    }

    private void waitFor(BooleanSupplier holds) {
        long endNanos = applications.stage().world.nanos() + TIMEOUT_NANOS;
        while (!holds.getAsBoolean()) if (!passBefore(endNanos)) return;
    }

    /// Advances time by one polling interval, or returns false if the deadline has been reached.
    private boolean passBefore(long endNanos) {
        if (applications.stage().world.nanos() >= endNanos) return false;
        applications.stage().pass(POLL_MILLIS);
        return true;
    }
}
