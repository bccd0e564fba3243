// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.group;

import io.trijet.replication.FeatureLevel;
import io.trijet.shard.append.AppendListener;
import io.trijet.shard.append.PendingAppends;
import io.trijet.shard.leader.ShardLeadership;
import io.trijet.shard.log.DiskMonitor;
import io.trijet.shard.state.StateChange;
import io.trijet.shard.state.StateMachine;
import io.trijet.shard.state.StateSizes;

/// Logs what consumer groups are not owed. No client waits for these records, and one that is not logged now is logged
/// later. Used on the shard's lane.
public record UnowedLog(
        ShardLeadership leadership,
        PendingAppends pending,
        DiskMonitor disk,
        StateMachine machine,
        FeatureLevel level) {
    public boolean isEnabled() {
        return level.current() >= FeatureLevel.OWED_TOPICS;
    }

    /// Returns whether this node leads the shard, and may log such a record now.
    public boolean mayAppend() {
        return isEnabled()
                && leadership.isHere()
                && leadership.isTermSafe()
                && pending.hasRoom(0)
                && disk.noRoom().isEmpty();
    }

    /// Returns whether the replicas have memory for one more entry of the group.
    public boolean hasRoom(String group, String topic) {
        return StateSizes.unowed(group, topic) <= machine.admission().freeBytes();
    }

    public void append(StateChange change) {
        if (mayAppend()) machine.propose(change, AppendListener.NOBODY);
    }
}
