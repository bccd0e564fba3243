// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.node;

import io.trijet.broker.group.InferredStarts;
import io.trijet.broker.start.FirstOffsets;
import io.trijet.broker.start.GroupStarts;
import io.trijet.broker.start.PolicyLookups;
import io.trijet.broker.start.StartCoordinator;
import io.trijet.broker.start.StartFinder;
import io.trijet.broker.start.StartParts;
import io.trijet.broker.start.StartSweep;
import io.trijet.controller.group.SubscriptionGroups;
import io.trijet.shard.feature.Feature;
import io.trijet.shard.topic.ClusterTopics;
import java.util.ArrayList;
import java.util.List;

/// The components of one shard that decide where consumer groups start.
record StartFeatures(GroupStarts stored, PolicyLookups lookups, InferredStarts inferred, List<Feature> features) {
    static StartFeatures of(ShardServices services, SubscriptionGroups groups) {
        var context = services.context();
        var parts = parts(services, groups);
        var starts = new GroupStarts(context, parts, new FirstOffsets(context, parts));
        var lookups = new PolicyLookups(context, starts);
        var features = new ArrayList<Feature>();
        features.add(lookups);
        features.add(new StartFinder(parts, starts, services.storage().times()));
        features.add(new StartSweep(context, parts, starts));
        var topics = new ClusterTopics(context.config(), parts.catalog());
        if (context.isFirst()) features.add(new StartCoordinator(context, parts, topics));
        var inferred = new InferredStarts(context, parts.machine(), topics, parts.router(), parts.level());
        return new StartFeatures(starts, lookups, inferred, features);
    }

    private static StartParts parts(ShardServices services, SubscriptionGroups groups) {
        var node = services.node();
        return new StartParts(
                services.leadership(),
                services.writing().appender(),
                services.writing().pending(),
                services.storage().disk(),
                services.state().machine(),
                services.state().catalog(),
                services.state().topics(),
                groups,
                services.storage().queues(),
                node.clients().memberships(),
                node.requests().router(),
                node.cluster().level());
    }
}
