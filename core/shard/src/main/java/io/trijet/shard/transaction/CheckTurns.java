// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.transaction;

import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeSet;

/// Tracks which producers this node has sent a check for one transaction, and selects the next one. Pure.
///
/// Producers are numbered from 1 in the order of their arrival. Those from `low` to `high` have been checked, so the
/// state has a fixed size, and a producer that arrives later is always outside that range. `last` is the latest in the
/// rotation. Producers above `horizon` arrived after the last regular check, and are never checked: otherwise
/// short-lived producers could keep a transaction pending, and block log deletion, forever.
///
/// A version 5 sender is checked separately from the rotation.
public record CheckTurns(long low, long high, long last, long horizon, boolean hasAskedSender) {
    public static final CheckTurns NONE = new CheckTurns(0, 0, 0, Long.MAX_VALUE, false);

    /// The producer that receives the next transaction status check. `isRepeated` is true if it has received one
    /// for this transaction before, and `after` is the rotation's state once the check is sent.
    public record Turn(long producer, boolean isRepeated, CheckTurns after) {}

    /// Selects the producer for the next transaction status check, in round-robin order, or returns empty if there
    /// is none. `spread` determines where the rotation starts, so that not all transactions query the same producer
    /// first.
    public Optional<Turn> next(NavigableSet<Long> producers, OptionalLong sender, boolean isSendersTurn, long spread) {
        var others = without(producers, sender);
        if (sender.isPresent() && (isSendersTurn || others.isEmpty())) return Optional.of(ofSender(sender.getAsLong()));
        if (others.isEmpty()) return Optional.empty();

        long following = Objects.requireNonNullElse(others.higher(last), others.first());
        return unasked(others, spread).or(() -> Optional.of(ofOther(following)));
    }

    /// Selects a producer that has not been queried about the transaction yet, for an extra status check after the
    /// regular ones are used up. Returns empty once all have been queried.
    public Optional<Turn> owed(NavigableSet<Long> producers, OptionalLong sender, long spread) {
        if (producers.isEmpty()) return Optional.empty();
        long newest = Math.min(horizon, producers.last());
        var closed = new CheckTurns(low, high, last, newest, hasAskedSender);
        if (sender.isPresent() && !hasAskedSender) return Optional.of(closed.ofSender(sender.getAsLong()));
        return closed.unasked(without(producers, sender).headSet(newest, true), spread);
    }

    private Optional<Turn> unasked(NavigableSet<Long> others, long spread) {
        if (others.isEmpty()) return Optional.empty();
        if (last == 0) return Optional.of(ofOther(List.copyOf(others).get(Math.floorMod(spread, others.size()))));
        return Optional.ofNullable(others.higher(high))
                .or(() -> Optional.ofNullable(others.lower(low)))
                .map(this::ofOther);
    }

    private Turn ofSender(long sender) {
        return new Turn(sender, hasAskedSender, new CheckTurns(low, high, last, horizon, true));
    }

    private Turn ofOther(long producer) {
        long lowest = last == 0 ? producer : Math.min(low, producer);
        var after = new CheckTurns(lowest, Math.max(high, producer), producer, horizon, hasAskedSender);
        return new Turn(producer, low <= producer && producer <= high, after);
    }

    private static NavigableSet<Long> without(NavigableSet<Long> producers, OptionalLong sender) {
        var others = new TreeSet<>(producers);
        sender.ifPresent(others::remove);
        return others;
    }
}
