// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.log;

import io.trijet.broker.feature.Feature;
import io.trijet.protocol.AdminRequest;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Response;
import io.trijet.replication.Replication;
import io.trijet.shard.request.RequestHandlers;

/// Answers how far the shard's log is safe, once this node is certain that it leads (Raft: read index). Everything that
/// was acknowledged before the request lies below the position that it returns.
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
                        () -> exchange.abandon("this node does not lead any more")));
    }
}
