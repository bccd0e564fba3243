// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.group;

import io.trijet.dispatch.client.SharedMemberships;
import io.trijet.dispatch.route.RequestRouter;
import io.trijet.environment.Tunable;
import io.trijet.protocol.ConsumerRequest;
import io.trijet.protocol.Fields;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.body.QueueLockRequest;
import io.trijet.replication.FeatureLevel;
import io.trijet.shard.ShardContext;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Asks the leader of every shard to release the queue locks of a consumer that has unregistered at this node. Owned
/// by the first shard's lane.
///
/// A client that shuts down unlocks its queues itself, but misses those that it was giving up in a rebalance, and all
/// if its request fails. If this release is lost too, the locks expire. Until the release, this node grants the client
/// no lock, because its timer may still renew the locks that it has just given up.
public final class UnregisteredOwners {
    /// How long the release waits. The Java client drops its queues just after it has unregistered, and its last
    /// offsets are still on their way.
    static final long DELAY_MILLIS = 1000;

    /// The maximum number of clients whose release is waiting. The locks of further ones expire.
    static final Tunable MAX_WAITING = new Tunable("UnregisteredOwners.MAX_WAITING", 1024, 16);

    private final ShardContext context;
    private final RequestRouter router;
    private final FeatureLevel level;
    private final SharedMemberships memberships;
    /// A client unregisters at the address of each broker name, but needs one release.
    private final Set<QueueLockRequest> waiting = new HashSet<>();

    public UnregisteredOwners(
            ShardContext context, RequestRouter router, FeatureLevel level, SharedMemberships memberships) {
        this.memberships = memberships;
        this.context = context;
        this.router = router;
        this.level = level;
    }

    void add(String group, String client) {
        if (level.current() < FeatureLevel.LOCK_AGES || waiting.size() >= context.tuned(MAX_WAITING)) return;
        var request = new QueueLockRequest(group, client, List.of());
        if (!waiting.add(request)) return;
        memberships.leaving(group, client, true);
        context.after(DELAY_MILLIS * 1_000_000, () -> release(request));
    }

    private void release(QueueLockRequest request) {
        waiting.remove(request);
        memberships.leaving(request.group(), request.clientId(), false);
        var frame = RequestRouter.requestFrame(
                RequestCode.UNLOCK_BATCH_MQ,
                Fields.of(ConsumerRequest.UnlockQueues.UNREGISTERED, "true"),
                request.encode());
        for (int shard = 0; shard < context.config().shards().size(); shard++)
            router.send(shard, frame, context.config().own().broker(), context.lane(), _ -> {});
    }
}
