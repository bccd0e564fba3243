// SPDX-License-Identifier: Apache-2.0
package io.trijet.controller.log;

import io.trijet.dispatch.route.RequestRouter;
import io.trijet.replication.FeatureLevel;
import io.trijet.replication.Replication;
import io.trijet.shard.append.Appender;
import io.trijet.shard.leader.ShardLeadership;
import io.trijet.shard.state.StateMachine;

/// The parts of the first shard that cluster-wide controllers read and modify.
public record ClusterLog(
        Replication replication,
        ShardLeadership leadership,
        StateMachine machine,
        Appender appender,
        FeatureLevel level,
        RequestRouter router) {}
