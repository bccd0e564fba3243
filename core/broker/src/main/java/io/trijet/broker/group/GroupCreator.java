// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.group;

import io.trijet.controller.group.NewGroupRule;
import io.trijet.controller.group.SubscriptionGroups;
import io.trijet.dispatch.client.Client;
import io.trijet.dispatch.route.RequestRouter;
import io.trijet.protocol.Fields;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.body.GroupConfig;
import io.trijet.protocol.json.Json;
import io.trijet.protocol.json.JsonObject;
import io.trijet.replication.FeatureLevel;
import io.trijet.shard.ShardContext;
import io.trijet.shard.leader.ShardLeadership;
import java.util.List;

/// Creates the groups of a consumer on whichever node it registers: a version 5 client, or one behind a load balancer,
/// may never contact the leader. Owned by the first shard's lane.
public record GroupCreator(
        ShardContext context,
        SubscriptionGroups groups,
        ShardLeadership leadership,
        RequestRouter router,
        FeatureLevel level) {
    /// Creates the client's consumer groups that do not exist yet, and then runs `whenDone` on the lane. Failures
    /// are ignored, because the next heartbeat retries.
    ///
    /// Nothing is created while there is no leader. The request is also not forwarded to a leader of an earlier
    /// version, which would reset the settings of existing groups.
    void createMissing(Client client, boolean isVersion5, Runnable whenDone) {
        var wanted = isVersion5
                ? ofVersion5(client)
                : client.memberships().keySet().stream().map(GroupConfig::named).toList();
        boolean isElsewhere = !leadership.isHere() && leadership.leader().isPresent();
        if (!isElsewhere
                || level.current() < FeatureLevel.SESSIONS
                || groups.missing(wanted).isEmpty()) {
            groups.createMissing(wanted, whenDone);
            return;
        }
        var body = JsonObject.builder()
                .put("groupConfigList", wanted, GroupConfig::toJson)
                .build();
        var request = RequestRouter.requestFrame(
                RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP_LIST,
                Fields.of("trijetIfMissing", "true"),
                Json.writeBytes(body));
        router.sendToOwnShard(context, request, _ -> whenDone.run());
    }

    /// Returns the settings for a RocketMQ 5 client's groups. Skips a new group without subscriptions, because they
    /// determine whether it is ordered; a simple consumer might not report them until its first receive.
    private List<GroupConfig> ofVersion5(Client client) {
        boolean mayOrder = level.current() >= FeatureLevel.SESSIONS;
        return client.memberships().values().stream()
                .filter(consumer -> !consumer.subscriptions().isEmpty() || groups.isKnown(consumer.group()))
                .map(consumer -> NewGroupRule.settings(consumer.group(), mayOrder && groups.wantsOrder(consumer)))
                .toList();
    }
}
