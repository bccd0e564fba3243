// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.http;

import io.trijet.api.answer.MessageDelivery;
import io.trijet.api.answer.MessagePage.FoundMessage;
import io.trijet.protocol.body.Accounts;
import io.trijet.protocol.body.Drop;
import io.trijet.protocol.body.DropReason;
import io.trijet.protocol.body.MessageProgress;
import io.trijet.protocol.name.Names;
import io.trijet.shard.transaction.HalfMessages;
import io.trijet.storage.index.QueueKey;
import java.time.Instant;
import java.util.Comparator;
import java.util.Optional;
import java.util.Set;

/// Decides the state of a message in one consumer group from what the shards have reported. Pure.
record DeliveryStates(String group) {
    /// The reasons for dropping messages that leave only a count, so that a trace cannot tell whether a particular
    /// message was affected.
    private static final Set<DropReason> UNTRACEABLE =
            Set.of(DropReason.RESET, DropReason.DELETION, DropReason.RETRIES_DISABLED, DropReason.DATA_LOSS);

    private static final String UPGRADING = "an upgrade is not finished";

    MessageDelivery unknown(String why) {
        return new MessageDelivery(group, false, false, 0, 0, false, "unknown", "unknown: " + why);
    }

    /// Returns the state of a delayed or half message that has no copy in its destination topic.
    MessageDelivery beforeTopic(FoundMessage message, MessageProgress progress) {
        boolean isWaiting = progress.stage() == MessageProgress.Stage.WAITING;
        boolean isVerdict = HalfMessages.VERDICTS.equals(new QueueKey(message.topic(), message.queue()));
        if (message.topic().equals(Names.TRANSACTION_CHECK_TOPIC) && !isVerdict)
            return undelivered("dropped", "dropped: its transaction was given up; see trijet transaction list", 0);
        if (progress.stage() == MessageProgress.Stage.UNKNOWN) return unknown(UPGRADING);
        if (!isWaiting && message.uniqueKey().isEmpty()) return unknown("it has no unique key to follow");
        if (message.topic().equals(Names.HALF_TOPIC) || isVerdict)
            return isWaiting
                    ? undelivered("undecided", "undecided: its transaction is open", 0)
                    : undelivered("withdrawn", "rolled back, or deleted from its topic", 0);
        return isWaiting
                ? undelivered("delayed", "delayed until " + time(MessageCopies.dueMillis(message)), 0)
                : undelivered("withdrawn", "recalled, or deleted from its topic", 0);
    }

    /// Returns the state of a message that is in its topic, or empty if the group has advanced past the message.
    Optional<MessageDelivery> inTopic(MessageProgress progress) {
        return progress.stage() == MessageProgress.Stage.UNREAD
                ? Optional.of(undelivered("unread", "unread, " + progress.ahead() + " ahead of it", progress.ahead()))
                : owed(progress, 0, "");
    }

    /// Returns the state of a retry, or empty if the group has advanced past the retry.
    Optional<MessageDelivery> ofRetry(FoundMessage retry, MessageProgress progress) {
        return owed(
                progress,
                retry.tries(),
                MessageCopies.isWaitingCopy(retry) ? " at " + time(MessageCopies.dueMillis(retry)) : "");
    }

    private Optional<MessageDelivery> owed(MessageProgress progress, int failedBefore, String when) {
        int attempts = failedBefore + progress.attempt();
        return switch (progress.stage()) {
            case UNREAD, WAITING -> Optional.of(delivered("retrying", "waiting for a retry" + when, attempts));
            case IN_FLIGHT -> Optional.of(delivered("in-flight", "in flight", attempts - 1));
            case UNKNOWN -> Optional.of(unknown(UPGRADING));
            case PASSED -> Optional.empty();
        };
    }

    MessageDelivery deadLettered(FoundMessage letter) {
        return new MessageDelivery(
                group, true, true, 0, Math.max(0, letter.tries() - 1), true, "dead-lettered", "dead-lettered");
    }

    /// Returns the state of a message that the group has advanced past: `consumed`, or `consumed-or-dropped` if the
    /// drops recorded in `accounts` could include it. `last` is the message's latest retry, or else the message
    /// itself.
    MessageDelivery passed(FoundMessage last, Accounts accounts) {
        if (!accounts.countsDrops()) return passedUncounted(last);
        return accounts.drops().stream()
                .filter(drop -> drop.lastMillis() >= last.storedAtMillis() && mayInclude(drop, last))
                .max(Comparator.comparingLong(Drop::lastMillis))
                .map(drop -> delivered(
                        "consumed-or-dropped",
                        "consumed, or dropped (" + drop.reason().label() + " at " + time(drop.lastMillis()) + ")",
                        last.tries()))
                .orElseGet(() -> delivered("consumed", "consumed", last.tries()));
    }

    MessageDelivery passedUncounted(FoundMessage last) {
        return delivered("consumed-or-dropped", "consumed, or dropped (not counted during an upgrade)", last.tries());
    }

    private static boolean mayInclude(Drop drop, FoundMessage last) {
        if (drop.reason() == DropReason.DEAD_LETTER_RETENTION) return true;
        if (drop.reason() == DropReason.RETENTION) return Names.isRetryTopic(drop.topic());
        return UNTRACEABLE.contains(drop.reason())
                && (drop.topic().equals(Drop.ANY) || drop.topic().equals(MessageCopies.destination(last)));
    }

    private MessageDelivery undelivered(String state, String text, long before) {
        return new MessageDelivery(group, true, false, before, 0, false, state, text);
    }

    private MessageDelivery delivered(String state, String text, int failed) {
        var failures = failed == 0 ? "" : failed == 1 ? ", failed once" : ", failed " + failed + " times";
        return new MessageDelivery(group, true, true, 0, failed, false, state, text + failures);
    }

    private static Instant time(long millis) {
        return Instant.ofEpochSecond(millis / 1000);
    }
}
