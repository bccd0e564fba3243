// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.log;

import io.trijet.broker.feature.Feature;
import io.trijet.protocol.AdminRequest;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Response;
import io.trijet.replication.Replication;
import io.trijet.shard.request.RequestHandlers;

/// Returns the safe end of the shard's log once this node has confirmed its leadership (Raft: read index). Everything
/// acknowledged before the request lies below the returned position.
///
/// Owned by the shard's lane.
public final class ReadIndexHandler implements Feature {
    private final Replication replication;

    public ReadIndexHandler(Replication replication) {
        this.replication = replication;
    }

    @Override
    public void install(RequestHandlers handlers) {
        handlers.on(
                AdminRequest.ReadIndex.class,
                (_, exchange) -> replication.confirmLead(
                        () -> exchange.answer(Response.ok(Fields.builder()
                                .add("position", replication.safeEnd())
                                .build())),
                        () -> exchange.abandon("this node is no longer the leader")));
    }
}
