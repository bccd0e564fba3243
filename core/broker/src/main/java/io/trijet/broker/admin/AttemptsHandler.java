// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.admin;

import io.trijet.dispatch.client.SharedMemberships;
import io.trijet.protocol.ConsoleRequest;
import io.trijet.protocol.Response;
import io.trijet.protocol.body.GroupAttempts;
import io.trijet.protocol.name.Names;
import io.trijet.shard.feature.Feature;
import io.trijet.shard.request.RequestHandlers;
import io.trijet.shard.state.StateMachine;
import io.trijet.shard.statistics.TrafficStatistics;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;

/// Reports how many attempts of consumer groups have failed on this replica. Owned by the shard's lane; read-only.
///
/// A consumer that pulls reports only its failures, so each pulled message counts as an attempt. An attempt of a POP
/// consumer counts when it ends: with an acknowledgement, or with the next delivery.
public record AttemptsHandler(TrafficStatistics statistics, StateMachine machine, SharedMemberships memberships)
        implements Feature {
    /// The maximum number of groups to examine; those with the most failures are chosen.
    private static final int MAX_EXAMINED = 5 * GroupAttempts.MAX_GROUPS;

    @Override
    public void install(RequestHandlers handlers) {
        handlers.on(
                ConsoleRequest.DescribeAttempts.class,
                (request, exchange) ->
                        exchange.answer(Response.ok(of(request.groups()).encode())));
    }

    private GroupAttempts of(List<String> named) {
        var found = new TreeMap<String, GroupAttempts.Counts>();
        for (var group : named.isEmpty() ? statistics.groupsWithFailures(MAX_EXAMINED) : named) {
            var counts = new GroupAttempts.Counts(attempts(group), statistics.failures(group));
            if (!named.isEmpty() || counts.onlyFails()) found.put(group, counts);
            if (found.size() == GroupAttempts.MAX_GROUPS) break;
        }
        return new GroupAttempts(found);
    }

    private long attempts(String group) {
        long ended = statistics.endedPops(group);
        if (ended > 0 || !machine.state().deliveriesOf(group).isEmpty()) return ended;
        var topics = new TreeSet<>(memberships.subscriptions(group).keySet());
        if (topics.isEmpty()) for (var queue : machine.state().offsetsOf(group).keySet()) topics.add(queue.topic());
        topics.add(Names.retryTopic(group));
        return topics.stream()
                .mapToLong(topic -> statistics.gotCount(group, topic))
                .sum();
    }
}
