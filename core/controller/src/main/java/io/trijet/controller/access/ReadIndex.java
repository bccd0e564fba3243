// SPDX-License-Identifier: Apache-2.0
package io.trijet.controller.access;

import io.trijet.cluster.config.AccessMode;
import io.trijet.dispatch.route.KnownLeaders;
import io.trijet.dispatch.route.RequestRouter;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.ResponseCode;
import io.trijet.replication.FeatureLevel;
import io.trijet.replication.Leadership;
import io.trijet.shard.ShardContext;
import io.trijet.shard.feature.Feature;
import io.trijet.shard.state.SharedCatalog;
import java.util.Optional;

/// Determines the position that this node's catalog must reach (Raft: read index), at startup and after a partition.
///
/// Owned by the first shard's lane. Queries the leader, which responds once it has confirmed its leadership: everything
/// committed earlier lies below the returned position. Retries until it gets a response.
public final class ReadIndex implements Feature {
    private final ShardContext context;
    private final SharedCatalog catalog;
    private final FeatureLevel level;
    private final RequestRouter router;
    private final KnownLeaders leaders;
    private final boolean hasUsers;
    private boolean isRequestInFlight;

    public ReadIndex(
            ShardContext context,
            SharedCatalog catalog,
            FeatureLevel level,
            RequestRouter router,
            KnownLeaders leaders) {
        this.context = context;
        this.catalog = catalog;
        this.level = level;
        this.router = router;
        this.leaders = leaders;
        hasUsers = context.config().settings().access().mode() != AccessMode.DISABLED;
    }

    @Override
    public void start() {
        requestIfNeeded();
    }

    @Override
    public void leadership(Leadership leadership) {
        requestIfNeeded();
    }

    @Override
    public void everySecond() {
        if (leaders.isLost(context.number())) catalog.markUnconfirmed();
        requestIfNeeded();
    }

    /// Requests the read index if it is needed. Skipped in a cluster at version 0.1.0, which does not support the
    /// request and has neither users nor settings.
    private void requestIfNeeded() {
        boolean isNeeded = hasUsers || catalog.isNeededCurrent();
        boolean isKnown = level.rejection("users").isEmpty();
        if (!isNeeded || isRequestInFlight || catalog.isConfirmed() || !isKnown) return;
        isRequestInFlight = true;
        int lapses = catalog.staleCount();
        router.sendToOwnShard(context, RequestCode.READ_INDEX, Fields.NONE, response -> onResponse(response, lapses));
    }

    private void onResponse(Optional<Frame> response, int lapses) {
        isRequestInFlight = false;
        response.filter(frame -> frame.code() == ResponseCode.SUCCESS)
                .map(frame -> frame.fields().get("position"))
                .ifPresent(position -> catalog.require(Long.parseLong(position), lapses));
    }
}
