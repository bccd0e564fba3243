// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.pull;

import io.trijet.broker.filter.SqlFilter;
import io.trijet.broker.group.StaleOffsets;
import io.trijet.protocol.PullSysFlag;
import io.trijet.protocol.Request;
import io.trijet.protocol.body.Subscription;
import io.trijet.shard.request.Exchange;
import io.trijet.shard.state.AccessTable;
import io.trijet.storage.index.QueueKey;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// One pull request from its arrival to its response. Owned by the shard's lane.
final class PendingPull {
    final Request.Pull pull;
    final QueueKey queue;
    final Rules rules;
    final Exchange exchange;
    /// The users and policies by which its sender may ask.
    final AccessTable access;
    /// Until when it may wait.
    final long deadlineNanos;
    /// Everything before was looked at and does not match. Never before the offset that was asked for.
    long scanFrom;
    /// This node led when the consumer asked.
    private final boolean cameToLeader;
    /// What it asks for cannot be had from this replica.
    boolean elsewhere;

    /// Its offset was checked after a forced recovery.
    boolean isBelieved;

    /// Conditions under which a pull was admitted, with the messages that its consumer wants.
    record Rules(PullAdmission.Admitted admitted, PullAdmission.Known known) {
        Subscription wanted() {
            return admitted.subscription();
        }

        Optional<SqlFilter> filter() {
            return admitted.filter();
        }

        /// Whether it would be admitted to the same messages by what is known now.
        boolean holdFor(Request.Pull pull, PullAdmission.Known now) {
            if (now.equals(known)) return true;
            return PullAdmission.judge(pull, now) instanceof PullAdmission.Admitted(var wantedNow, var _)
                    && isSame(wanted(), wantedNow)
                    && isSame(known.subscription(), now.subscription());
        }

        /// Restarted members say the same in another version.
        private static boolean isSame(@Nullable Subscription one, @Nullable Subscription other) {
            if (one == null || other == null) return one == null && other == null;
            return one.expression().equals(other.expression())
                    && one.tagHashes().equals(other.tagHashes())
                    && one.expressionType().equals(other.expressionType());
        }
    }

    PendingPull(
            Request.Pull pull,
            Rules rules,
            Exchange exchange,
            AccessTable access,
            long deadlineNanos,
            boolean cameToLeader) {
        this.pull = pull;
        this.cameToLeader = cameToLeader;
        queue = new QueueKey(pull.topic(), pull.queueId());
        this.rules = rules;
        this.exchange = exchange;
        this.access = access;
        this.deadlineNanos = deadlineNanos;
        scanFrom = pull.queueOffset();
    }

    StaleOffsets.Reader reader() {
        return new StaleOffsets.Reader(exchange.connection().remote(), pull.group(), queue);
    }

    /// Whether its search may take another step: a filter looks at few messages in one.
    boolean mayGoOn(int maxScanned) {
        return rules.filter().isPresent() && scanFrom - pull.queueOffset() < maxScanned;
    }

    /// Whether the consumer's routes name this node as the leader: only then does the official client commit its
    /// offset with a pull.
    boolean hasRouteToLeader() {
        return PullSysFlag.has(pull.sysFlag(), PullSysFlag.COMMIT_OFFSET);
    }

    /// The consumer takes this node for the leader, rightly or not any more.
    boolean isForLeader() {
        return cameToLeader || hasRouteToLeader();
    }
}
