// SPDX-License-Identifier: Apache-2.0
package io.trijet.mirror;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.trijet.protocol.body.Account;
import io.trijet.protocol.body.Accounts;
import io.trijet.protocol.body.ConsumeStats;
import io.trijet.protocol.body.Drop;
import io.trijet.protocol.body.MessageQueue;
import io.trijet.protocol.name.Names;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/// Warns, at the end of a last run, about the messages that the source holds outside the mirrored queues: retries, dead
/// letters, delayed messages and undecided transactions. If the source cannot count them, the warning says so.
final class LeftBehind {
    private final MirrorParts parts;
    /// Whether the source failed to respond to a request for pending message counts. If so, no more are sent,
    /// because some brokers silently ignore unknown request codes.
    private boolean isSourceSilent;

    LeftBehind(MirrorParts parts) {
        this.parts = parts;
    }

    CompletableFuture<Void> ofTopic(String topic) {
        return accounts("topic", topic)
                .thenAccept(known -> known.ifPresent(accounts -> {
                    Predicate<Account> isOwn = account -> account.group().equals(Drop.ANY);
                    warn(sum(accounts, isOwn, Account::delayed), "delayed messages of topic " + topic + " are pending");
                    warn(sum(accounts, isOwn, Account::undecided), "transactions of topic " + topic + " are undecided");
                }));
    }

    /// Warns about a group's retry messages and dead letters, which are not mirrored. POP retries are not counted,
    /// because they stay in their original queue and are redelivered at the destination.
    CompletableFuture<Void> ofGroup(
            String group, Set<String> topics, Map<MessageQueue, ConsumeStats.Progress> progress) {
        boolean hasOffsets = progress.keySet().stream().anyMatch(queue -> topics.contains(queue.topic()));
        long popped = sum(
                progress.entrySet(),
                queue -> topics.contains(queue.getKey().topic()),
                queue -> queue.getValue().retried());
        long lag = sum(
                progress.entrySet(),
                queue -> Names.isRetryTopic(queue.getKey().topic()),
                queue -> queue.getValue().countFrom(queue.getValue().oldestOffset()));
        return accounts("consumerGroup", group).thenAccept(known -> {
            var accounts = known.orElse(List.of());
            long waiting =
                    Math.max(0, sum(accounts, account -> topics.contains(account.topic()), Account::retrying) - popped);
            if (!hasOffsets && waiting == 0) return;
            long due = Math.max(lag, sum(accounts, account -> Names.isRetryTopic(account.topic()), Account::retrying));
            warn(waiting + due, "retry messages of group " + group + " are pending");
            warn(sum(accounts, _ -> true, Account::deadLettered), "dead letters of group " + group + " are stored");
        });
    }

    private static <T> long sum(Collection<T> all, Predicate<T> isCounted, ToLongFunction<T> count) {
        return all.stream().filter(isCounted).mapToLong(count).sum();
    }

    private void warn(long count, String what) {
        if (count > 0) parts.notes().once("warning: " + count + " " + what + " at the source and are not copied");
    }

    private CompletableFuture<Optional<Accounts>> unanswered(SiteException failure) {
        if (failure.kind() == SiteException.Kind.BUSY) throw failure;
        isSourceSilent |= failure.kind() == SiteException.Kind.UNREACHABLE;
        return completedFuture(Optional.empty());
    }

    /// Returns a topic's or group's counts of pending and lost messages from all shards, or empty if a shard does
    /// not report them.
    private CompletableFuture<Optional<List<Account>>> accounts(String field, String name) {
        var source = new SiteCatalog(parts.source().calls());
        return source.onEach(broker -> isSourceSilent
                        ? completedFuture(Optional.<Accounts>empty())
                        : Steps.orElse(source.accounts(broker, field, name), this::unanswered))
                .thenApply(each -> {
                    if (each.contains(Optional.<Accounts>empty())) {
                        parts.notes()
                                .once(
                                        "warning: waiting retries, dead letters, delayed messages and undecided transactions are"
                                                + " not copied, and their number is unknown: the source did not report it");
                        return Optional.empty();
                    }
                    var all = each.stream().flatMap(Optional::stream).toList();
                    if (!all.stream().allMatch(Accounts::isComplete))
                        throw new SiteException(
                                SiteException.Kind.BUSY, "the source is still counting its pending messages");
                    return Optional.of(
                            all.stream().flatMap(one -> one.accounts().stream()).toList());
                });
    }
}
