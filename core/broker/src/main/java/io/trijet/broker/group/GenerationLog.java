// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.group;

import io.trijet.protocol.body.Drop;
import io.trijet.protocol.body.DropReason;
import io.trijet.replication.Fork;
import io.trijet.replication.Leadership;
import io.trijet.replication.Replication;
import io.trijet.shard.ShardContext;
import io.trijet.shard.append.AppendListener;
import io.trijet.shard.feature.Feature;
import io.trijet.shard.state.Lineage;
import io.trijet.shard.state.StateMachine;
import java.util.Comparator;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Logs the start of each generation. Owned by the shard's lane.
///
/// A new leader does this before anything else, so a replica that has a message of a generation knows the generation.
public final class GenerationLog implements Feature {
    private static final Logger LOG = LoggerFactory.getLogger(GenerationLog.class);

    private final ShardContext context;
    private final Replication replication;
    private final StateMachine machine;

    public GenerationLog(ShardContext context, Replication replication, StateMachine machine) {
        this.context = context;
        this.replication = replication;
        this.machine = machine;
    }

    @Override
    public void leadership(Leadership leadership) {
        if (!(leadership instanceof Leadership.Leading)) return;
        long loggedTerm = Lineage.of(machine.state()).lastTerm();
        replication.forks().stream()
                .filter(fork -> fork.term() > loggedTerm)
                .min(Comparator.comparingLong(Fork::position))
                .ifPresent(this::begin);
    }

    /// Appends a record that marks where the log continues after possible data loss, as in a forced recovery or a
    /// restore. The number of lost messages cannot be determined, so it is recorded as unknown.
    private void begin(Fork fork) {
        long term = replication.leadership().term();
        var entry = new Lineage.Entry(
                fork.cause(), term, fork.position(), context.clock().wallMillis());
        var loss = Drop.unknown(Drop.ANY, Drop.ANY, DropReason.DATA_LOSS);
        machine.propose(Lineage.of(machine.state()).adding(entry), List.of(loss), AppendListener.NOBODY);
        LOG.warn(
                "broker={} a generation begins, so consumer offsets are validated: cause={} fork={}; {}",
                context.name(),
                fork.cause(),
                fork.position(),
                StaleOffsets.REMEDY);
    }
}
