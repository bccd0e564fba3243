// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.http;

import io.trijet.api.answer.MessageDelivery;
import io.trijet.api.answer.MessagePage.FoundMessage;
import io.trijet.protocol.body.MessageProgress;
import io.trijet.protocol.name.Names;
import java.util.Optional;

/// Finds where one message is for each consumer group. Serves one HTTP request, on a virtual thread.
///
/// A step that has failed is not tried for further groups, because each would wait for the same timeout.
final class DeliveryTracer {
    /// The maximum number of searches for a newer retry; the message may fail again while it is being traced.
    private static final int MAX_STEPS = 5;

    private static final String NO_RESPONSE = "a broker name is not responding";

    private final AccountLookup accounts;
    private final MessageCopies copies;
    private FoundMessage message;
    private boolean hasOwnShardFailed;
    private boolean hasSearchFailed;

    DeliveryTracer(AccountLookup accounts, FoundMessage message) {
        this.accounts = accounts;
        copies = new MessageCopies(accounts.cluster(), accounts.view());
        this.message = copies.successor(message);
    }

    MessageDelivery in(String group) {
        var states = new DeliveryStates(group);
        var progress = hasOwnShardFailed ? Optional.<MessageProgress>empty() : accounts.progress(group, message);
        hasOwnShardFailed = progress.isEmpty();
        if (progress.isEmpty()) return states.unknown(NO_RESPONSE);
        boolean isWaitingCopy = MessageCopies.isWaitingCopy(message);
        var owed = isWaitingCopy ? Optional.<MessageDelivery>empty() : states.inTopic(progress.get());
        if (owed.isPresent()) return owed.get();
        if (hasSearchFailed) return states.unknown(NO_RESPONSE);
        try {
            return isWaitingCopy ? beforeTopic(states, progress.get()) : passed(states);
        } catch (Problem _) {
            hasSearchFailed = true;
            return states.unknown(NO_RESPONSE);
        }
    }

    /// Returns the state of a delayed or half message. If the message is no longer waiting, searches again, because
    /// it may have reached its topic since the last search.
    private MessageDelivery beforeTopic(DeliveryStates states, MessageProgress progress) {
        var next = progress.stage() == MessageProgress.Stage.PASSED ? copies.successor(message) : message;
        if (next.id().equals(message.id())) return states.beforeTopic(message, progress);
        message = next;
        return in(states.group());
    }

    /// Returns the state of a message that the group has advanced past, by following its retries and dead letters.
    /// Must be called after the group's progress was read: a retry is stored before the consumer advances, so this
    /// order cannot miss one.
    private MessageDelivery passed(DeliveryStates states) {
        var last = message;
        for (int step = 0; step < MAX_STEPS; step++) {
            var newest = copies.afterFailure(states.group(), message);
            var copy = newest.copy().orElse(last);
            boolean isPassed = copy.id().equals(last.id());
            if (isPassed && !newest.isComplete()) break;
            var found = isPassed ? Optional.of(consumedOrDropped(states, last)) : ofCopy(states, copy);
            if (found.isPresent()) return found.get().withHistory(newest.maxTries(), newest.hasDeadLetter());
            last = copy;
        }
        return states.unknown("it has too many retries to follow");
    }

    private MessageDelivery consumedOrDropped(DeliveryStates states, FoundMessage last) {
        if (!accounts.isUpgraded()) return states.passedUncounted(last);
        var found = accounts.of(last.brokerName(), states.group()).await();
        return states.passed(last, required(found, last));
    }

    /// Returns the state of a retry or dead letter, or empty if the group has advanced past the retry.
    private Optional<MessageDelivery> ofCopy(DeliveryStates states, FoundMessage copy) {
        if (Names.isDeadLetterTopic(copy.topic())) return Optional.of(states.deadLettered(copy));
        return states.ofRetry(copy, required(accounts.progress(states.group(), copy), copy));
    }

    private static <T> T required(Optional<T> answer, FoundMessage about) {
        return answer.orElseThrow(() -> ClusterQueries.noResponse(about.brokerName()));
    }
}
