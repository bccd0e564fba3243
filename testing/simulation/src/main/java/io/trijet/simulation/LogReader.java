// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.broker.log.ChecksumCaller;
import io.trijet.broker.log.LogChecksum;
import io.trijet.world.World;
import java.util.random.RandomGenerator;

/// Periodically requests checksums over a shard's whole log, as tools that compare replicas do: a long read during
/// normal operation. Some callers disconnect before the response arrives.
final class LogReader {
    private static final long MIN_PAUSE_NANOS = RunPlan.SECOND;
    private static final long MAX_PAUSE_NANOS = 8 * RunPlan.SECOND;
    private static final long MAX_TIMEOUT_NANOS = 4 * RunPlan.SECOND;

    private final SimulatedCluster cluster;
    private final World world;
    private final RandomGenerator chance;

    LogReader(SimulatedCluster cluster) {
        this.cluster = cluster;
        world = cluster.world();
        chance = world.random("log reader");
    }

    void start() {
        world.after(chance.nextLong(MIN_PAUSE_NANOS, MAX_PAUSE_NANOS), this::read);
    }

    private void read() {
        start();
        var members = cluster.members();
        var member = members.get(chance.nextInt(members.size()));
        var shards = cluster.initialShards();
        var shard = shards.get(chance.nextInt(shards.size()));
        long timeoutNanos = chance.nextLong(MAX_TIMEOUT_NANOS);
        if (!member.isServing()) return;
        member.broker().orElseThrow().checksum(shard, 0, Long.MAX_VALUE, new Waiting(world.nanos() + timeoutNanos));
    }

    private final class Waiting implements ChecksumCaller {
        private final long untilNanos;

        Waiting(long untilNanos) {
            this.untilNanos = untilNanos;
        }

        @Override
        public boolean isGone() {
            return world.nanos() > untilNanos;
        }

        @Override
        public void done(LogChecksum checksum) {
            cluster.situations().met(Situation.LOG_CHECKSUMMED);
        }

        /// Ignores the rejection, which means that another caller has requested a range with a different end.
        @Override
        public void rejected(String why) {}
    }
}
