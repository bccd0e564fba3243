// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.admin;

import io.trijet.environment.CachedReads;
import io.trijet.environment.ColdReadException;
import io.trijet.protocol.AdminRequest;
import io.trijet.protocol.Response;
import io.trijet.protocol.body.KvTable;
import io.trijet.shard.ShardContext;
import io.trijet.shard.feature.Feature;
import io.trijet.shard.message.MessageFinder;
import io.trijet.shard.message.MessageFinder.Found;
import io.trijet.shard.request.Exchange;
import io.trijet.shard.request.RequestHandlers;
import io.trijet.shard.request.RequestSteps;

/// Handles tools' queries for a broker's runtime information and for a message by its position (28, 33). Owned by the
/// shard's lane.
public final class AdminQueries implements Feature {
    private final MessageFinder finder;
    private final RuntimeInfo runtime;
    private final ArchiveWait wait;

    public AdminQueries(ShardContext context, MessageFinder finder, RuntimeInfo runtime) {
        wait = new ArchiveWait(context);
        this.finder = finder;
        this.runtime = runtime;
    }

    @Override
    public void install(RequestHandlers handlers) {
        handlers.on(
                AdminRequest.BrokerRuntimeInfo.class,
                (_, exchange) -> runtime.read(
                        exchange.steps(), table -> exchange.answer(Response.ok(new KvTable(table).encode()))));
        handlers.on(AdminRequest.ViewMessage.class, this::view);
    }

    private void view(AdminRequest.ViewMessage request, Exchange exchange) {
        var steps = exchange.steps();
        steps.run(() -> view(request, exchange, steps));
    }

    private void view(AdminRequest.ViewMessage request, Exchange exchange, RequestSteps steps)
            throws ColdReadException {
        var archived = CachedReads.attempt(() -> finder.archived(request));
        if (archived.isPresent()) {
            wait.hold(archived.get(), exchange, steps, () -> view(request, exchange, steps));
            return;
        }
        exchange.answer(
                switch (CachedReads.attempt(() -> finder.find(request, exchange.request()))) {
                    case Found.Message(var bytes) -> Response.ok(bytes);
                    case Found.Rejected(var answer) -> answer;
                });
    }
}
