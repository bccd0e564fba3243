// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.request;

import io.trijet.broker.group.LateCommits;
import io.trijet.broker.group.StaleOffsets;
import io.trijet.protocol.Request;
import io.trijet.protocol.name.Names;
import io.trijet.shard.request.ArrivedRequest;
import io.trijet.shard.state.BrokerState;
import io.trijet.shard.state.RecentForks;
import io.trijet.storage.index.ConsumeQueues;
import io.trijet.storage.index.QueueKey;
import java.util.function.Supplier;

/// What a replica knows about the offset in a consumer's request. Owned by the shard's lane.
///
/// Only the leader may move a consumer, and one behind a load balancer cannot go there itself. So a follower forwards
/// the pulls that may need moving.
public final class ReplicaOffsets {
    private final Supplier<BrokerState> state;
    private final RecentForks forks;
    private final ConsumeQueues queues;

    public ReplicaOffsets(Supplier<BrokerState> state, RecentForks forks, ConsumeQueues queues) {
        this.state = state;
        this.forks = forks;
        this.queues = queues;
    }

    /// See `StaleOffsets`.
    boolean isValidated(Request.Pull pull, ArrivedRequest request) {
        var client = request.connection().remote();
        return forks.lowestFor(pull.group(), pull.topic(), client).isPresent()
                && !StaleOffsets.isVerified(request.fields());
    }

    /// See `OffsetResets`.
    boolean isReset(Request.Pull pull) {
        return state.get().pendingReset(pull.group(), queue(pull)).isPresent();
    }

    /// Whether a consumer asks for deleted messages. Tools read the replica that they have chosen.
    boolean isExpired(Request.Pull pull) {
        return pull.queueOffset() < queues.minOffset(queue(pull))
                && !pull.group().equals(Names.TOOLS_GROUP);
    }

    /// Whether the request could move a consumer past kept messages that the index does not show yet.
    boolean maySkipKept(ArrivedRequest request) {
        return request.isPoll()
                && !queues.knowsLogStart()
                && (!(request.content() instanceof Request.Pull pull) || isExpired(pull));
    }

    /// See `LateCommits`.
    ArrivedRequest withKnownOffset(ArrivedRequest request) {
        return LateCommits.withKnownOffset(request, state.get());
    }

    private static QueueKey queue(Request.Pull pull) {
        return new QueueKey(pull.topic(), pull.queueId());
    }
}
