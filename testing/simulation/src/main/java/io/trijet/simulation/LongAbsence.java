// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import java.util.Map;
import java.util.TreeMap;

/// Keeps a member down or partitioned until the others have deleted the part of the log that it needs next.
final class LongAbsence extends FaultSource {
    private static final long POLL_NANOS = 100 * RunPlan.MILLI;
    private static final long MAX_AWAY_NANOS = 10 * RunPlan.SECOND;

    LongAbsence(FaultSource kind) {
        super(kind);
    }

    void begin(SimulatedMember member) {
        if (!cluster.isHealthy()) return;
        long deadline = world.nanos() + MAX_AWAY_NANOS;
        Map<String, Long> ends = new TreeMap<>();
        for (var shard : cluster.shards())
            SimulatedCluster.shard(member, shard)
                    .ifPresent(view -> ends.put(shard, view.replication().end()));
        if (chance.nextBoolean()) {
            met(Situation.KILLED);
            member.machine().kill();
            await(member, ends, deadline, () -> {
                if (!isOver() && member.isReleased()) member.start();
            });
        } else {
            met(Situation.ISOLATED);
            var others = cluster.members().stream()
                    .filter(other -> other != member)
                    .map(SimulatedMember::id)
                    .toList();
            others.forEach(other -> cluster.network().cut(member.id(), other));
            await(
                    member,
                    ends,
                    deadline,
                    () -> others.forEach(other -> cluster.network().heal(member.id(), other)));
        }
    }

    private void await(SimulatedMember member, Map<String, Long> ends, long deadline, Runnable comeBack) {
        boolean isOver = isOver() || world.nanos() >= deadline || isOvertaken(member, ends);
        if (!member.machine().isUp() && !isOver) member.holdDownUntil(world.nanos() + POLL_NANOS);
        world.after(POLL_NANOS, isOver ? comeBack : () -> await(member, ends, deadline, comeBack));
    }

    private boolean isOvertaken(SimulatedMember member, Map<String, Long> ends) {
        return ends.entrySet().stream()
                .anyMatch(each -> cluster.leader(each.getKey())
                        .filter(leader -> leader != member)
                        .flatMap(leader -> SimulatedCluster.shard(leader, each.getKey()))
                        .filter(view -> view.replication().start() > each.getValue())
                        .isPresent());
    }
}
