// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.pop;

import io.trijet.broker.pull.PullAdmission;
import io.trijet.broker.pull.PullAdmission.Rejected;
import io.trijet.protocol.Request;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.GroupConfig;
import io.trijet.protocol.body.TopicConfig;
import io.trijet.shard.state.Delivery;
import io.trijet.shard.state.QueueDeliveries;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/// Decides which pops are served, and what an ordered one may take (RocketMQ: `PopMessageProcessor`). Pure.
final class PopRules {
    /// The maximum invisible time of a popped message.
    static final long MAX_INVISIBLE_MILLIS = Duration.ofHours(12).toMillis();
    /// The maximum length of an attempt id, which is stored with each delivery of an ordered pop. Clients send a
    /// UUID.
    static final int MAX_ATTEMPT_ID_CHARACTERS = 128;
    /// The maximum clock skew that is expected between successive leaders. Nodes compare their clocks, so a larger
    /// skew is possible only before the first comparison.
    private static final long MAX_SKEW_MILLIS = Duration.ofMinutes(1).toMillis();

    /// Which messages an ordered pop may take from a queue.
    enum Turn {
        /// The pop takes messages that have not been popped yet.
        NEW,
        /// The pop receives the queue's unacknowledged messages again. Either their invisible time has expired,
        /// or the consumer is retrying a pop whose response was lost.
        AGAIN,
        /// The pop takes nothing, because another consumer holds messages of the queue.
        BLOCKED
    }

    private PopRules() {}

    static PullAdmission admit(Request.Pop pop, @Nullable GroupConfig group, @Nullable TopicConfig topic) {
        var rejected = rejection(pop, group, topic);
        if (rejected != null) return rejected;
        return PullAdmission.filtered(pop.subscription(), ResponseCode.SUBSCRIPTION_PARSE_FAILED);
    }

    /// Returns the reason to reject a pop, or null if it is valid. Checked again after the pop has waited.
    static @Nullable Rejected rejection(Request.Pop pop, @Nullable GroupConfig group, @Nullable TopicConfig topic) {
        var queueId = pop.queueId() < 0 ? OptionalInt.empty() : OptionalInt.of(pop.queueId());
        var rejected = PullAdmission.rejection(pop.group(), group, pop.topic(), topic, queueId);
        if (rejected != null) return rejected;
        if (!isInvisibleTime(pop.invisibleMillis()))
            return new Rejected(ResponseCode.INVALID_PARAMETER, invisibleTimeFault(pop.invisibleMillis()));
        if (pop.attemptId().length() > MAX_ATTEMPT_ID_CHARACTERS)
            return new Rejected(
                    ResponseCode.INVALID_PARAMETER,
                    "the attempt id has " + pop.attemptId().length() + " characters; the maximum is "
                            + MAX_ATTEMPT_ID_CHARACTERS);
        return null;
    }

    static boolean isInvisibleTime(long millis) {
        return millis >= 1 && millis <= MAX_INVISIBLE_MILLIS;
    }

    static String invisibleTimeFault(long millis) {
        return "the invisible time must be 1 to " + MAX_INVISIBLE_MILLIS + " ms, was " + millis;
    }

    /// Returns the latest time at which a popped message can plausibly become visible again. A later time must come
    /// from a wrong clock, and is treated as already expired.
    static long latestDueMillis(long nowMillis) {
        return nowMillis + MAX_INVISIBLE_MILLIS + MAX_SKEW_MILLIS;
    }

    static boolean isExpired(Delivery delivery, long nowMillis) {
        return delivery.dueMillis() <= nowMillis || delivery.dueMillis() > latestDueMillis(nowMillis);
    }

    static boolean isAnyExpired(QueueDeliveries given, long nowMillis) {
        return !expired(given, nowMillis, 1).isEmpty();
    }

    /// Returns up to `maxCount` deliveries that are due or, if there is none, whose due time is implausibly late.
    static List<Delivery> expired(QueueDeliveries given, long nowMillis, int maxCount) {
        var due = given.due(nowMillis, maxCount);
        return due.isEmpty() ? given.dueAfter(latestDueMillis(nowMillis), maxCount) : due;
    }

    /// Returns the timestamp for a message's next receipt handle, which must differ from that of its previous
    /// handle. Timestamps increase, unless the previous one lies far in the future because of a wrong clock.
    static long nextHandleMillis(Delivery before, long nowMillis) {
        boolean wasAhead = before.poppedMillis() > nowMillis + MAX_SKEW_MILLIS;
        return wasAhead ? nowMillis : Math.max(nowMillis, before.poppedMillis() + 1);
    }

    /// Returns true if the first unacknowledged message of a queue was popped under this attempt id.
    static boolean isHeldBy(QueueDeliveries given, String attemptId) {
        return !given.isEmpty() && given.all().iterator().next().attemptId().equals(attemptId);
    }

    /// Decides which messages an ordered pop may take. A queue belongs to one consumer until all messages that it
    /// popped are acknowledged or their invisible time expires.
    static Turn turn(QueueDeliveries given, String attemptId, long nowMillis) {
        if (given.isEmpty()) return Turn.NEW;
        for (var held : given.dueBetween(nowMillis, latestDueMillis(nowMillis)))
            if (attemptId.isEmpty() || !held.attemptId().equals(attemptId)) return Turn.BLOCKED;
        return Turn.AGAIN;
    }
}
