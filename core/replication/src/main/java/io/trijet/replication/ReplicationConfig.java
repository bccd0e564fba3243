// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication;

import io.trijet.consensus.ConsensusConfig;
import io.trijet.consensus.PreferredLeader;
import java.time.Duration;

/// Limits and timeouts for the replication of one shard. Validated on construction.
///
/// `flush` must be the same on all members; the other values may differ per node.
public record ReplicationConfig(FlushMode flush, Pace pace, Shipping shipping, Limits limits, Elections elections) {
    public static ReplicationConfig defaults(FlushMode flush) {
        return new ReplicationConfig(
                flush, Pace.defaults(), Shipping.defaults(), Limits.defaults(), Elections.defaults());
    }

    /// The election timeouts, and the conditions for returning leadership to the preferred leader (`raft`).
    public record Elections(ConsensusConfig consensus, PreferredLeader.Limits preferred) {
        public static Elections defaults() {
            return new Elections(ConsensusConfig.defaults(), PreferredLeader.Limits.defaults());
        }
    }

    /// Intervals and timeouts of replication.
    ///
    /// - `heartbeat`: the interval of a leader's heartbeats, which carry the safe end, and of all retries.
    /// - `retransmit`: data in flight is retransmitted after this long without progress.
    /// - `stall`: a replica without progress, or a local disk without a completed fsync, for this long counts as
    ///   stalled.
    /// - `promotion`: how long a promotion waits for the other members' responses, in each of its two rounds.
    /// - `drain`: how long a leader that shuts down waits for its replicas to catch up.
    /// - `gather`: with `flush=sync` and under load, the interval between the starts of consecutive fsyncs.
    /// - `flushInterval`: with `flush=async`, how often the log is fsynced.
    /// - `served`: how long a response waits for every live member to serve the data that it refers to.
    /// - `safeMark`: how often the safe end is saved to disk, for the next start.
    public record Pace(
            Duration heartbeat,
            Duration retransmit,
            Duration stall,
            Duration promotion,
            Duration drain,
            Duration gather,
            Duration flushInterval,
            Duration served,
            Duration safeMark) {
        public Pace {
            atLeast("heartbeat", heartbeat, Duration.ofMillis(10));
            atLeast("retransmit", retransmit, heartbeat);
            atLeast("stall", stall, retransmit.multipliedBy(2));
            atLeast("promotion", promotion, heartbeat.multipliedBy(3));
            atLeast("drain", drain, Duration.ZERO);
            atLeast("gather", gather, Duration.ZERO);
            atLeast("flush-interval", flushInterval, Duration.ofMillis(10));
            atLeast("served", served, Duration.ZERO);
            atLeast("safe-mark", safeMark, heartbeat);
        }

        public static Pace defaults() {
            return new Pace(
                    Duration.ofMillis(100),
                    Duration.ofMillis(200),
                    Duration.ofSeconds(2),
                    Duration.ofSeconds(2),
                    Duration.ofSeconds(2),
                    Duration.ofMillis(2),
                    Duration.ofMillis(500),
                    Duration.ofSeconds(2),
                    Duration.ofSeconds(1));
        }

        private static void atLeast(String name, Duration value, Duration min) {
            if (value.compareTo(min) < 0)
                throw new IllegalArgumentException(name + " must be at least " + min + ", was " + value);
        }
    }

    /// Limits for the log bytes in flight to each replica.
    ///
    /// - `chunkBytes`: the maximum log bytes per message; a larger record is sent alone.
    /// - `passBytes`: the maximum sent in one pass of the lane, so that catching up leaves room for clients.
    /// - `inFlightBytes`: the maximum sent but unacknowledged, and the maximum queued in the network.
    /// - `copyBytesPerSecond`: the catch-up rate of a replica while messages arrive and no acknowledgement waits
    ///   for it; 0 means unlimited.
    public record Shipping(int chunkBytes, int passBytes, int inFlightBytes, long copyBytesPerSecond) {
        public Shipping {
            if (copyBytesPerSecond < 0)
                throw new IllegalArgumentException(
                        "copy-bytes-per-second must not be negative, was " + copyBytesPerSecond);
            atLeast("chunk-bytes", chunkBytes, 4 * 1024);
            atLeast("pass-bytes", passBytes, chunkBytes);
            atLeast("in-flight-bytes", inFlightBytes, passBytes);
        }

        public Shipping(int chunkBytes, int passBytes, int inFlightBytes) {
            this(chunkBytes, passBytes, inFlightBytes, 0);
        }

        public static Shipping defaults() {
            return new Shipping(512 * 1024, 1024 * 1024, 8 * 1024 * 1024);
        }

        public Shipping copying(long bytesPerSecond) {
            return new Shipping(chunkBytes, passBytes, inFlightBytes, bytesPerSecond);
        }

        private static void atLeast(String name, int value, int min) {
            if (value < min) throw new IllegalArgumentException(name + " must be at least " + min + ", was " + value);
        }
    }

    /// Limits for replicas that are behind, and for checkpoints.
    ///
    /// - `inSyncLagBytes`: a replica farther behind is not in sync, so it does not make a producer wait.
    /// - `retainedBytes`: the log retained for a lagging replica; one that lags more is reset from a
    ///   checkpoint.
    /// - `checkpointBytes`: the largest checkpoint accepted from a leader.
    public record Limits(long inSyncLagBytes, long retainedBytes, int checkpointBytes) {
        public Limits {
            if (inSyncLagBytes < 0)
                throw new IllegalArgumentException(
                        "the allowed lag of an in-sync replica must not be negative, was " + inSyncLagBytes);
            if (retainedBytes < 0)
                throw new IllegalArgumentException(
                        "the log size retained for a replica must not be negative, was " + retainedBytes);
            if (checkpointBytes < 1)
                throw new IllegalArgumentException("checkpoint-bytes must be positive, was " + checkpointBytes);
        }

        public static Limits defaults() {
            return new Limits(64L << 20, 16L << 30, 256 << 20);
        }
    }
}
