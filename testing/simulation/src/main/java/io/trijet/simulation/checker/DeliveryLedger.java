// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation.checker;

import java.util.Collection;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/// Tracks the outcome of each acknowledged message for one subscriber, as its application sees it. A subscriber is a
/// consumer group, or one instance of a broadcasting group.
///
/// Every such message is consumed, owed, dead-lettered or dropped. Only the workload can declare a drop, for a reason
/// that it has caused itself; the cluster's account justifies no loss, and must match the ledger. Duplicates are
/// allowed.
public final class DeliveryLedger {
    private static final int MAX_LISTED = 5;

    /// Why a subscriber may never receive a message.
    public enum Excuse {
        /// The retention of the message's own topic has ended.
        RETENTION,
        /// An operator has reset the group's offset past the message, which must not be delivered later.
        RESET,
        TOPIC_DELETED,
        /// An operator was warned that the message may be lost, and proceeded.
        DATA_LOSS
    }

    private enum Fate {
        OWED,
        CONSUMED,
        DEAD_LETTERED,
        DROPPED,
        SKIPPED,
        ROLLED_BACK
    }

    private final String subscriber;
    private final Consumer<Violation> violated;
    private final Map<String, Fate> fates = new LinkedHashMap<>();
    private final Set<String> failed = new HashSet<>();
    private final Set<String> redrivenLetters = new HashSet<>();
    private final Map<Excuse, Long> droppedCounts = new EnumMap<>(Excuse.class);

    public DeliveryLedger(String subscriber, Consumer<Violation> violated) {
        this.subscriber = subscriber;
        this.violated = violated;
    }

    /// Records that the message's send was acknowledged and its local transaction, if any, committed. The
    /// subscriber may already have consumed it.
    public void acknowledged(String id) {
        fates.putIfAbsent(id, Fate.OWED);
    }

    public void rolledBack(String id) {
        if (fates.put(id, Fate.ROLLED_BACK) != null) reportRolledBack(id);
    }

    /// Records that the application has processed the message.
    public void consumed(String id) {
        var before = fates.put(id, Fate.CONSUMED);
        if (before == Fate.SKIPPED) report("a reset holds", "consumed " + id + ", which a reset had skipped");
        if (before == Fate.ROLLED_BACK) reportRolledBack(id);
    }

    /// Records that the application failed to process the message, which stays owed.
    public void failed(String id) {
        failed.add(id);
    }

    public boolean hasFailed(String id) {
        return failed.contains(id);
    }

    /// Records that the message was found in the group's dead-letter queue.
    public void deadLettered(String id) {
        if (!hasFailed(id)) report("only failed messages are dead-lettered", "never failed " + id);
        if (fates.getOrDefault(id, Fate.OWED) == Fate.OWED) fates.put(id, Fate.DEAD_LETTERED);
    }

    /// Records that the cluster accepted a first-time redrive of `letter`, a dead letter of message `id`.
    public void redriven(String letter, String id) {
        if (!redrivenLetters.add(letter)) report("a dead letter is redriven once", "was sent " + id + " again");
        fates.replace(id, Fate.DEAD_LETTERED, Fate.OWED);
    }

    /// Records an offset reset to before the given messages, which are then owed again.
    public void rewound(Collection<String> ids) {
        for (var id : ids) fates.put(id, Fate.OWED);
    }

    /// Marks the given messages as dropped if they are still owed.
    public void drop(Collection<String> ids, Excuse excuse) {
        for (var id : ids)
            if (fates.replace(id, Fate.OWED, excuse == Excuse.RESET ? Fate.SKIPPED : Fate.DROPPED))
                droppedCounts.merge(excuse, 1L, Long::sum);
    }

    /// Returns the ids of the owed messages, in order of acknowledgement.
    public List<String> owed() {
        return fates.keySet().stream().filter(id -> fates.get(id) == Fate.OWED).toList();
    }

    public long droppedCount(Excuse excuse) {
        return droppedCounts.getOrDefault(excuse, 0L);
    }

    public boolean isSettled() {
        return !fates.containsValue(Fate.OWED);
    }

    /// Checks that nothing is owed, once the subscriber has had time to consume everything. `when` labels the check
    /// in violation messages.
    public void checkSettled(String when) {
        if (!isSettled()) report("every message is accounted for", "never consumed " + listOwed() + " " + when);
    }

    /// Checks the number of owed messages that the cluster reports. All offsets must be committed, and no duplicate
    /// may be in flight.
    public void checkOwed(long shownCount, String when) {
        if (shownCount != owed().size())
            report("the account shows what is owed", "is owed " + listOwed() + ", not " + shownCount + ", " + when);
    }

    /// Checks the number of messages that the cluster reports as ever dropped for the given reason. Up to
    /// `pooledCount` more may be this subscriber's, because a full table of drops merges its rows.
    public void checkDropped(Excuse excuse, long shownCount, long pooledCount, String when) {
        long count = droppedCount(excuse);
        if (count < shownCount || count > shownCount + pooledCount)
            report(
                    "the account shows what was dropped",
                    "lost " + count + " messages by " + excuse + ", not " + shownCount + ", " + when);
    }

    private String listOwed() {
        var owed = owed();
        return owed.size() + " messages " + owed.subList(0, Math.min(MAX_LISTED, owed.size()));
    }

    private void reportRolledBack(String id) {
        report("a rolled-back message is not delivered", "consumed " + id);
    }

    private void report(String check, String what) {
        violated.accept(new Violation(check, subscriber + " " + what));
    }
}
