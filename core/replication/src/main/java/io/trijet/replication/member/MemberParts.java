// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.member;

import io.trijet.environment.Clock;
import io.trijet.environment.Meter;
import io.trijet.environment.Scope;
import io.trijet.environment.Tuning;
import io.trijet.replication.CheckpointSource;
import io.trijet.replication.ReplicationConfig;
import io.trijet.replication.log.ReplicatedLog;
import io.trijet.replication.state.HardStateStore;
import io.trijet.replication.wire.MemberChannel;

/// Dependencies that all roles of a member share.
public record MemberParts(
        String shard,
        ReplicatedLog local,
        HardStateStore store,
        MemberChannel channel,
        ReplicationConfig config,
        CheckpointSource checkpoints,
        Clock clock,
        Meter meter,
        Tuning tuning) {

    /// Returns the scope of the member.
    public Scope scope() {
        return local.scope();
    }
}
