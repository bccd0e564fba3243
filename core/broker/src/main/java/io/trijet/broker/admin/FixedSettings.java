// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.admin;

import io.trijet.protocol.AdminRequest;
import io.trijet.protocol.CatalogRequest;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.shard.feature.Feature;
import io.trijet.shard.request.Exchange;
import io.trijet.shard.request.RequestHandlers;

/// Handles requests that have no effect in Trijet: a name server has no settings of its own (318), and unneeded consume
/// queues are deleted automatically (306, 316).
public final class FixedSettings implements Feature {
    @Override
    public void install(RequestHandlers handlers) {
        handlers.on(CatalogRequest.UpdateNameServerConfig.class, (request, exchange) -> reject(exchange));
        handlers.on(AdminRequest.CleanQueues.class, (request, exchange) -> exchange.answer(Response.ok()));
    }

    private static void reject(Exchange exchange) {
        exchange.reject(
                ResponseCode.NO_PERMISSION,
                "a name server uses the settings of its node: use 'trijet config set' or updateBrokerConfig");
    }
}
