// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.pull;

import io.trijet.broker.filter.SqlFilter;
import io.trijet.broker.group.ResetGuard;
import io.trijet.broker.group.StaleOffsets;
import io.trijet.environment.Address;
import io.trijet.protocol.Fields;
import io.trijet.protocol.PullSysFlag;
import io.trijet.protocol.Request;
import io.trijet.protocol.body.Subscription;
import io.trijet.shard.request.Exchange;
import io.trijet.shard.state.AccessTable;
import io.trijet.storage.index.QueueKey;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// One pull request from its arrival to its response. Owned by the shard's lane.
final class PendingPull {
    /// The estimated heap size of a pending pull, excluding its subscription, filter and header fields.
    private static final int FIXED_BYTES = 312;

    private static final int TEXT_BYTES = 40;

    final Request.Pull pull;
    final QueueKey queue;
    final Rules rules;
    final Exchange exchange;
    /// The users and policies under which the sender was authorized.
    final AccessTable access;
    /// The time until which the pull may wait for messages.
    final long deadlineNanos;
    /// The offset at which the scan for matching messages continues. It starts at the requested offset, and
    /// advances past messages that do not match.
    long scanFrom;
    /// Whether this node was the leader when the request arrived.
    private final boolean cameToLeader;
    /// Whether the consumer must be redirected, because this replica cannot serve the pull.
    boolean needsRedirect;

    private boolean isVerified;
    private boolean isShrunk;

    /// Whether the pull's offset has passed validation by `StaleOffsets`. Offsets are validated only after possible
    /// data loss, when they may refer to lost messages.
    boolean isTrusted;
    /// Tracks the offsets returned on this connection since the group's offset was reset; null if no reset applies.
    ResetGuard.@Nullable Reader sinceReset;

    /// The subscription that filters a pull, and the topic and group metadata against which the pull was validated.
    record Rules(PullAdmission.Admitted admitted, PullAdmission.Known known) {
        Subscription wanted() {
            return admitted.subscription();
        }

        Optional<SqlFilter> filter() {
            return admitted.filter();
        }

        /// Returns true if the pull is still allowed under the current metadata, and its subscription is
        /// unchanged.
        boolean holdFor(Request.Pull pull, PullAdmission.Known now) {
            if (now.equals(known)) return true;
            return PullAdmission.decide(pull, now) instanceof PullAdmission.Admitted(var wantedNow, var _)
                    && isSame(wanted(), wantedNow)
                    && isSame(known.subscription(), now.subscription());
        }

        /// Compares two subscriptions, ignoring their versions, which change when a member restarts.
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
        this.pull = withSharedNames(pull, rules.known);
        this.cameToLeader = cameToLeader;
        queue = new QueueKey(this.pull.topic(), pull.queueId());
        this.rules = rules;
        this.exchange = exchange;
        this.access = access;
        this.deadlineNanos = deadlineNanos;
        scanFrom = pull.queueOffset();
    }

    /// Returns an equal pull that shares its name strings with the catalog, to save memory.
    private static Request.Pull withSharedNames(Request.Pull pull, PullAdmission.Known known) {
        return new Request.Pull(
                shared(pull.group(), Objects.requireNonNull(known.group()).name()),
                shared(pull.topic(), Objects.requireNonNull(known.topic()).name()),
                pull.queueId(),
                pull.queueOffset(),
                pull.maxMessages(),
                pull.maxBytes(),
                pull.sysFlag(),
                pull.commitOffset(),
                pull.suspendMillis(),
                pull.expression(),
                shared(pull.expressionType(), Subscription.TAG),
                pull.subscriptionVersion());
    }

    private static String shared(String own, String known) {
        return own.equals(known) ? known : own;
    }

    /// Releases the data that the pull does not need while it waits, and returns its exchange, which is charged with
    /// the rest. Only a signed pull keeps its header fields, so that its signature can be verified again.
    Exchange shrunk() {
        if (isShrunk) return exchange;
        isShrunk = true;
        var request = exchange.request();
        var fields = request.user() == null ? Fields.NONE : request.fields();
        exchange.keepOnly(pull, fields, heapBytes(fields));
        return exchange;
    }

    private int heapBytes(Fields fields) {
        int bytes = FIXED_BYTES + rules.filter().map(SqlFilter::roughBytes).orElse(0);
        if (fields.bytes() > 0) bytes += TEXT_BYTES + fields.bytes();
        if (PullSysFlag.has(pull.sysFlag(), PullSysFlag.SUBSCRIPTION))
            bytes += rules.wanted().roughBytes();
        if (!pull.expressionType().equals(Subscription.TAG))
            bytes += TEXT_BYTES + 2 * pull.expressionType().length();
        return bytes + 2 * pull.expression().orElse("").length();
    }

    /// Returns true if the client states, in a header field, that it has checked its offset against possible data
    /// loss. The result is cached, because a waiting pull drops its header fields.
    boolean isVerified() {
        isVerified |= StaleOffsets.isVerified(exchange.request().fields());
        return isVerified;
    }

    Address client() {
        return exchange.connection().remote();
    }

    StaleOffsets.Reader reader() {
        return new StaleOffsets.Reader(exchange.connection().remote(), pull.group(), queue);
    }

    /// Returns true if the scan may take another step. Only an SQL filter needs several, because it examines few
    /// messages per step.
    boolean mayContinue(int maxScanned) {
        return rules.filter().isPresent() && scanFrom - pull.queueOffset() < maxScanned;
    }

    /// Returns true if the consumer's route names this node as the leader. This is inferred from the commit-offset
    /// flag, which the official client sets only when it pulls from the leader.
    boolean hasRouteToLeader() {
        return PullSysFlag.has(pull.sysFlag(), PullSysFlag.COMMIT_OFFSET);
    }

    /// Returns true if the consumer believes that this node is the leader, whether or not it still is.
    boolean isForLeader() {
        return cameToLeader || hasRouteToLeader();
    }
}
