// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.admin;

import io.trijet.protocol.AdminRequest;
import io.trijet.protocol.Response;
import io.trijet.shard.feature.Feature;
import io.trijet.shard.request.Exchange;
import io.trijet.shard.request.RequestHandlers;
import io.trijet.shard.statistics.DayTrafficSearch;
import io.trijet.shard.statistics.TrafficStatistics;

/// Reports what had the most traffic over the last day, as counted by this node. Owned by the shard's lane.
public final class DayTrafficHandler implements Feature {
    private final TrafficStatistics statistics;

    public DayTrafficHandler(TrafficStatistics statistics) {
        this.statistics = statistics;
    }

    @Override
    public void install(RequestHandlers handlers) {
        handlers.on(AdminRequest.DescribeDayTraffic.class, (_, exchange) -> search(statistics.ofDay(), exchange));
    }

    private void search(DayTrafficSearch search, Exchange exchange) {
        if (search.step()) exchange.steps().retaining(search::heapBytes).yieldThen(() -> search(search, exchange));
        else exchange.answer(Response.ok(search.result().encode()));
    }
}
