// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.leader;

import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/// Computes the safe end (commit index, high watermark) from each member's on-disk position. One case per mode. Pure;
/// allocates nothing.
///
/// A position here is "on disk": fsynced, or with `flush=async` merely written.
public sealed interface CommitRule {
    /// `local` is the leader's own position, the first `count` of `replicas` those of the replicas that are
    /// connected, aligned with this term's leader, and count.
    long safeEnd(long local, long[] replicas, int count);

    /// How many of a leader's `followers` an acknowledgement waits for. The others may trail a little.
    int needed(int followers);

    /// Safe once it is on the leader.
    record Local() implements CommitRule {
        @Override
        public long safeEnd(long local, long[] replicas, int count) {
            return local;
        }

        /// What a follower lacks is lost with the leader.
        @Override
        public int needed(int followers) {
            return followers;
        }
    }

    /// Safe is what consensus has committed: on a majority, through a record of the leader's own term.
    record Committed(LongSupplier committed, BooleanSupplier needsTwoZones) implements CommitRule {
        @Override
        public long safeEnd(long local, long[] replicas, int count) {
            return committed.getAsLong();
        }

        /// With the leader they are a majority. Any of them may be the one in a second zone.
        @Override
        public int needed(int followers) {
            return needsTwoZones.getAsBoolean() ? followers : (followers + 1) / 2;
        }
    }

    /// Safe once it is on the leader and `copies` replicas.
    record Copied(int copies) implements CommitRule {
        public Copied {
            if (copies < 1) throw new IllegalArgumentException("copies must be at least 1, was " + copies);
        }

        @Override
        public long safeEnd(long local, long[] replicas, int count) {
            return Math.min(local, furthest(replicas, count));
        }

        @Override
        public int needed(int followers) {
            return copies;
        }

        /// The highest position that at least `copies` replicas have reached; 0 if there is none.
        private long furthest(long[] replicas, int count) {
            long found = 0;
            for (int i = 0; i < count; i++) {
                int reached = 0;
                for (int j = 0; j < count; j++) if (replicas[j] >= replicas[i]) reached++;
                if (reached >= copies) found = Math.max(found, replicas[i]);
            }
            return found;
        }
    }
}
