// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.request;

import io.trijet.broker.group.LateCommits;
import io.trijet.broker.group.StaleOffsets;
import io.trijet.protocol.Request;
import io.trijet.protocol.name.Names;
import io.trijet.replication.Replication;
import io.trijet.shard.request.ArrivedRequest;
import io.trijet.shard.state.BrokerState;
import io.trijet.shard.state.RecentForks;
import io.trijet.shard.state.RetryQueues;
import io.trijet.storage.index.ConsumeQueues;
import io.trijet.storage.index.QueueKey;
import java.util.function.Supplier;

/// Checks the offset in a consumer's request against this replica's state. Owned by the shard's lane.
///
/// Only the leader may move a consumer to another offset, and a consumer behind a load balancer cannot choose to
/// connect to the leader. A follower therefore forwards the pulls whose offset may have to be moved, and all
/// pulls while it is still catching up.
public final class ReplicaOffsets {
    private final Supplier<BrokerState> state;
    private final RecentForks forks;
    private final ConsumeQueues queues;
    private final Replication replication;

    public ReplicaOffsets(
            Supplier<BrokerState> state, RecentForks forks, ConsumeQueues queues, Replication replication) {
        this.replication = replication;
        this.state = state;
        this.forks = forks;
        this.queues = queues;
    }

    /// Returns true if the pull's offset must be validated, because it may refer to messages that were lost in a
    /// recent recovery; see `StaleOffsets`.
    boolean needsValidation(Request.Pull pull, ArrivedRequest request) {
        var client = request.connection().remote();
        return forks.lowestFor(pull.group(), pull.topic(), client).isPresent()
                && !StaleOffsets.isVerified(request.fields());
    }

    /// Returns true if an offset reset is pending for the pull's group and queue; see `OffsetResets`.
    boolean isReset(Request.Pull pull) {
        return state.get().pendingReset(pull.group(), queue(pull)).isPresent();
    }

    /// Returns true if the pull's offset is below this replica's minimum offset. Always false for admin tools,
    /// whose pulls must stay on the replica that they have chosen.
    boolean isExpired(Request.Pull pull) {
        return pull.queueOffset() < queues.minOffset(queue(pull)) && !isOfTool(pull);
    }

    /// Returns true if this replica may lack the pull's messages for long, because it has not caught up yet. Always
    /// false for admin tools.
    boolean isTooEarly(Request.Pull pull) {
        return !replication.hasCaughtUp() && !isOfTool(pull);
    }

    private static boolean isOfTool(Request.Pull pull) {
        return pull.group().equals(Names.TOOLS_GROUP);
    }

    /// Returns true if the pull is at the end of its queue, and its group has unacknowledged messages that it popped
    /// from that queue or from the topic's retries. The leader retries those only when it sees such a pull.
    boolean leavesPopped(Request.Pull pull) {
        var popped = state.get().deliveriesOf(pull.group());
        if (popped.isEmpty() || pull.queueOffset() < queues.maxOffset(queue(pull))) return false;
        var retries = popped.subMap(RetryQueues.alias(pull.topic(), 0), new QueueKey(pull.topic(), Integer.MAX_VALUE));
        return popped.containsKey(queue(pull)) || !retries.isEmpty();
    }

    /// Returns true if serving this pull or pop now could skip messages. After a crash, a queue's minimum offset
    /// can briefly be too high, omitting messages that are retained beyond the commit log.
    boolean maySkipKept(ArrivedRequest request) {
        return request.isPoll()
                && !queues.knowsLogStart()
                && (!(request.content() instanceof Request.Pull pull) || isExpired(pull));
    }

    /// Attaches the group's offset as known to this replica to a forwarded offset commit, so that the leader can
    /// detect reordering; see `LateCommits`.
    ArrivedRequest withKnownOffset(ArrivedRequest request) {
        return LateCommits.withKnownOffset(request, state.get());
    }

    private static QueueKey queue(Request.Pull pull) {
        return new QueueKey(pull.topic(), pull.queueId());
    }
}
