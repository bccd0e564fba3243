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
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/// Decides which pops are served, and what an ordered one may take (RocketMQ: `PopMessageProcessor`). Pure.
final class PopRules {
    /// For so long a popped message may stay invisible.
    static final long MAX_INVISIBLE_MILLIS = Duration.ofHours(12).toMillis();
    /// An ordered pop's attempt id is stored with each of its deliveries. Clients send a UUID.
    static final int MAX_ATTEMPT_ID_CHARACTERS = 128;
    /// Leaders whose times differ by more than this do not follow the same clock: one had not yet received the
    /// others' clock readings.
    private static final long APART_MILLIS = Duration.ofMinutes(1).toMillis();

    /// Answer to an ordered consumer's pop of one queue.
    enum Turn {
        /// Messages that nobody popped yet.
        NEW,
        /// What it was given before: its answer was lost, or its time is over.
        AGAIN,
        /// Nothing, while another consumer has messages of the queue.
        BLOCKED
    }

    private PopRules() {}

    static PullAdmission judge(Request.Pop pop, @Nullable GroupConfig group, @Nullable TopicConfig topic) {
        var rejected = rejection(pop, group, topic);
        if (rejected != null) return rejected;
        return PullAdmission.filtered(pop.wanted(), ResponseCode.SUBSCRIPTION_PARSE_FAILED);
    }

    /// What is wrong with a pop, also after it has waited; null if nothing is.
    static @Nullable Rejected rejection(Request.Pop pop, @Nullable GroupConfig group, @Nullable TopicConfig topic) {
        var queueId = pop.queueId() < 0 ? OptionalInt.empty() : OptionalInt.of(pop.queueId());
        var rejected = PullAdmission.rejection(pop.group(), group, pop.topic(), topic, queueId);
        if (rejected != null) return rejected;
        if (pop.invisibleMillis() < 1 || pop.invisibleMillis() > MAX_INVISIBLE_MILLIS)
            return new Rejected(ResponseCode.INVALID_PARAMETER, invisibleTimeFault(pop.invisibleMillis()));
        if (pop.attemptId().length() > MAX_ATTEMPT_ID_CHARACTERS)
            return new Rejected(
                    ResponseCode.INVALID_PARAMETER,
                    "the attempt id has " + pop.attemptId().length() + " characters; the maximum is "
                            + MAX_ATTEMPT_ID_CHARACTERS);
        return null;
    }

    static String invisibleTimeFault(long millis) {
        return "the invisible time must be 1 to " + MAX_INVISIBLE_MILLIS + " ms, was " + millis;
    }

    /// What is to be visible later than this was dated by a clock that was ahead, perhaps by months: nobody may wait
    /// for that.
    static long latestDueMillis(long nowMillis) {
        return nowMillis + MAX_INVISIBLE_MILLIS + APART_MILLIS;
    }

    static boolean isOver(Delivery delivery, long nowMillis) {
        return delivery.dueMillis() <= nowMillis || delivery.dueMillis() > latestDueMillis(nowMillis);
    }

    static boolean isAnyOver(QueueDeliveries given, long nowMillis) {
        return !given.due(nowMillis, 1).isEmpty()
                || !given.dueAfter(latestDueMillis(nowMillis), 1).isEmpty();
    }

    /// The time in a message's next handle: another than before, and later unless a clock was ahead.
    static long nextHandleMillis(Delivery before, long nowMillis) {
        boolean wasAhead = before.poppedMillis() > nowMillis + APART_MILLIS;
        return wasAhead ? nowMillis : Math.max(nowMillis, before.poppedMillis() + 1);
    }

    /// A queue belongs to one ordered consumer until all that it popped is acknowledged or its time is over.
    static Turn turn(QueueDeliveries given, String attemptId, long nowMillis) {
        if (given.isEmpty()) return Turn.NEW;
        for (var held : given.dueBetween(nowMillis, latestDueMillis(nowMillis)))
            if (attemptId.isEmpty() || !held.attemptId().equals(attemptId)) return Turn.BLOCKED;
        return Turn.AGAIN;
    }
}
