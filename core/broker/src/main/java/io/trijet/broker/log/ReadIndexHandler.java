// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.log;

import io.trijet.protocol.AdminRequest;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Response;
import io.trijet.replication.FeatureLevel;
import io.trijet.replication.Replication;
import io.trijet.shard.feature.Feature;
import io.trijet.shard.leader.ShardLeadership;
import io.trijet.shard.request.RequestHandlers;

/// Returns the safe end of the shard's log once this node has confirmed its leadership (Raft: read index). Everything
/// acknowledged before the request lies below the returned position, unless `termSafe` is false: a `sync` leader that
/// no replica has caught up with since its restart knows only an older safe end.
///
/// Owned by the shard's lane.
public final class ReadIndexHandler implements Feature {
    private final Replication replication;
    private final ShardLeadership leadership;
    private final FeatureLevel level;

    public ReadIndexHandler(Replication replication, ShardLeadership leadership, FeatureLevel level) {
        this.replication = replication;
        this.leadership = leadership;
        this.level = level;
    }

    @Override
    public void install(RequestHandlers handlers) {
        handlers.on(
                AdminRequest.ReadIndex.class,
                (_, exchange) -> exchange.await(
                        replication::confirmLead,
                        () -> exchange.answer(Response.ok(fields())),
                        () -> exchange.abandon("this node is no longer the leader")));
    }

    private Fields fields() {
        var fields = Fields.builder().add("position", replication.safeEnd());
        if (level.current() >= FeatureLevel.ACCOUNTS) fields.add("termSafe", leadership.isTermSafe());
        return fields.build();
    }
}
