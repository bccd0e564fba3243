// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation.checker;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/// Checks the delayed messages in one shard's log on one replica: each is delivered exactly once, and none early. Runs
/// after all of them are due. A message that a leader stored or delivered in a `WrongClockPeriod` may be mistimed.
public final class DelayedMessages {
    /// How early a message may be delivered.
    private static final long EARLY_MILLIS = 1_000;

    /// The additional tolerance for differences among the clocks of a majority.
    private static final long AGREED_MILLIS = 1_000;
    /// A lateness that exceeds the length of any run, and therefore indicates a wrong timestamp.
    private static final long LATE_MILLIS = 3_600_000;

    /// An acknowledged delayed send. Its message is stored at `position`, and is not due before the true time
    /// `dueMillis`.
    public record Acknowledged(String shard, String id, long position, long dueMillis) {}

    /// A delayed send with any outcome. If it was stored, that happened between the true times `fromMillis` and
    /// `untilMillis`.
    public record Attempt(String id, long fromMillis, long untilMillis) {}

    /// A delayed message as stored in the log before its delivery.
    public record Waiting(long position, String id, long dueMillis) {}

    /// A record that ends the wait of the delayed message at position `waitingAt`.
    public record Ending(long position, long waitingAt, long storeMillis, long dueMillis) {}

    private final String where;
    private final String shard;
    private final long logStart;
    private final List<Waiting> waiting = new ArrayList<>();
    private final List<Ending> endings = new ArrayList<>();
    private final Map<String, Integer> delivered = new HashMap<>();
    private final Map<String, Long> deliveredMillis = new HashMap<>();

    private final List<WrongClockPeriod> wrongClocks = new ArrayList<>();

    /// The ids of messages that may still be pending, because their due time may come from a clock that was ahead.
    private final Set<String> postponed = new HashSet<>();

    /// How much too early each message's due time may be because a clock was behind, by message id.
    private final Map<String, Long> advancedMillis = new HashMap<>();

    public DelayedMessages(String node, String shard, long logStart) {
        this.where = shard + " on " + node;
        this.shard = shard;
        this.logStart = logStart;
    }

    public void waits(Waiting message) {
        waiting.add(message);
    }

    public void ends(Ending ending) {
        endings.add(ending);
    }

    /// Records that the message was delivered to its destination queue at `storeMillis`.
    public void delivered(String id, long storeMillis) {
        delivered.merge(id, 1, Integer::sum);
        deliveredMillis.merge(id, storeMillis, Math::min);
    }

    /// Allows for the period's clock error in the deliveries and attempts of that period.
    public void allow(WrongClockPeriod period, List<Attempt> attempts) {
        if (!period.shard().equals(shard)) return;
        wrongClocks.add(period);
        for (var attempt : attempts) {
            if (!period.overlaps(attempt.fromMillis, attempt.untilMillis)) continue;
            if (period.errorMillis() > 0) postponed.add(attempt.id);
            else advancedMillis.merge(attempt.id, -period.errorMillis(), Math::max);
        }
    }

    /// Checks that each message was delivered once and not early. `guarantee` determines whether acknowledged
    /// messages may be lost.
    public void check(List<Acknowledged> acknowledged, Guarantee guarantee, Consumer<String> violated) {
        Set<Long> ended = new HashSet<>();
        for (var ending : endings) {
            if (!ended.add(ending.waitingAt))
                violated.accept("the message at " + ending.waitingAt + " of " + where + " was delivered again at "
                        + ending.position);
            if (ending.storeMillis < ending.dueMillis - EARLY_MILLIS)
                violated.accept("the message at " + ending.waitingAt + " of " + where + " was delivered "
                        + (ending.dueMillis - ending.storeMillis) + " ms early");
        }
        delivered.forEach((id, times) -> {
            if (times > 1) violated.accept("message " + id + " was delivered " + times + " times in " + where);
        });
        for (var message : waiting)
            if (!ended.contains(message.position) && !postponed.contains(message.id))
                violated.accept(message + " of " + where + " was never delivered");
        for (var send : acknowledged) {
            Long dated = deliveredMillis.get(send.id);
            if (dated == null) continue;
            long early = send.dueMillis - dated;
            if (early > EARLY_MILLIS + AGREED_MILLIS + advancedMillis.getOrDefault(send.id, 0L))
                violated.accept(send + " was delivered " + early + " ms early to " + where + ", by the true time");
            if (early < -LATE_MILLIS && wrongClocks.stream().noneMatch(period -> period.showed(dated)))
                violated.accept(send + " is dated " + -early + " ms late in " + where);
        }
        if (!guarantee.acknowledgedSurvives()) return;
        for (var send : acknowledged)
            if (send.shard.equals(shard) && send.position >= logStart && !isDeliveredOrPostponed(send.id))
                violated.accept(send + " was acknowledged and is not in " + where);
    }

    private boolean isDeliveredOrPostponed(String id) {
        return delivered.containsKey(id)
                || (postponed.contains(id) && waiting.stream().anyMatch(message -> message.id.equals(id)));
    }
}
