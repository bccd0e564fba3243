// SPDX-License-Identifier: Apache-2.0
package io.trijet.controller.member;

import io.trijet.cluster.config.NodeList;
import io.trijet.controller.log.ClusterLog;
import io.trijet.replication.Leadership;
import io.trijet.shard.ShardContext;
import io.trijet.shard.append.AppendListener;
import io.trijet.shard.feature.Feature;
import io.trijet.shard.state.StateChange;

/// Logs the node list again after a forced recovery of the first shard. Owned by that shard's lane; its leader decides.
///
/// Nodes keep the highest-numbered list that they have received, even if the surviving log lacks it. Each generation
/// therefore numbers its lists above any number that an earlier generation can have used. A higher list from a rival
/// generation is logged too, because the next change must follow the list that the nodes have.
public final class RecoveredNodeList implements Feature {

    private final ShardContext context;
    private final ClusterLog log;

    public RecoveredNodeList(ShardContext context, ClusterLog log) {
        this.context = context;
        this.log = log;
    }

    @Override
    public void leadership(Leadership leadership) {
        everySecond();
    }

    @Override
    public void everySecond() {
        long first = log.replication().recovery().generation().number() * NodeList.NUMBERS_PER_GENERATION;
        if (first == 0 || first > Integer.MAX_VALUE || !log.leadership().isHere()) return;
        var clusterId = context.config().clusterId();
        var logged = log.machine().state().nodes(clusterId);
        var received = context.config().nodes().list();
        var newest = received.number() > logged.number() ? received : logged;
        int number = Math.max((int) first, newest.number());
        if (logged.number() >= number || newest.isAsFormed()) return;
        var again = new NodeList(number, newest.nodes(), newest.added(), newest.placement());
        log.machine().propose(new StateChange.NodesListed(clusterId, again), AppendListener.NOBODY);
    }
}
