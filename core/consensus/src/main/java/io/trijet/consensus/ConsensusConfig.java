// SPDX-License-Identifier: Apache-2.0
package io.trijet.consensus;

/// Election timeouts and limits. They should be the same on all members.
///
/// - `election`: election timeout of a follower. Its minimum is also how long a leader keeps leadership without a
///   response from a majority, and how long a member rejects vote requests after a message from the leader.
/// - `retry`: the backoff after an election that was lost, was split or got no responses.
/// - `first`: election timeout of the preferred leader after it starts.
/// - `lostLeaderNanos`: the maximum wait after the connection to the leader is lost.
/// - `transferNanos`: a leadership transfer is cancelled after this time.
/// - `maxReads`: the maximum number of reads awaiting confirmation; further reads are rejected.
public record ConsensusConfig(
        Range election, Range retry, Range first, long lostLeaderNanos, long transferNanos, int maxReads) {
    private static final long MILLIS = 1_000_000;

    /// The inclusive bounds from which a timeout is drawn at random.
    public record Range(long minNanos, long maxNanos) {
        public Range {
            if (minNanos < 1) throw new IllegalArgumentException("a timeout must be at least 1 ns, was " + minNanos);
            if (maxNanos < minNanos)
                throw new IllegalArgumentException(
                        "the maximum timeout of " + maxNanos + " ns is below the minimum of " + minNanos + " ns");
        }

        static Range ofMillis(long min, long max) {
            return new Range(min * MILLIS, max * MILLIS);
        }
    }

    public ConsensusConfig {
        if (election.maxNanos() < election.minNanos() / 2 * 3)
            throw new IllegalArgumentException("the maximum election timeout must be at least 1.5 times the minimum of "
                    + election.minNanos() + " ns, was " + election.maxNanos() + " ns");
        if (retry.maxNanos() > election.minNanos())
            throw new IllegalArgumentException(
                    "the maximum retry backoff must not exceed the minimum election timeout of " + election.minNanos()
                            + " ns, was " + retry.maxNanos() + " ns");
        if (first.maxNanos() > election.minNanos())
            throw new IllegalArgumentException(
                    "the maximum first election timeout must not exceed the minimum election timeout of "
                            + election.minNanos() + " ns, was " + first.maxNanos() + " ns");
        if (lostLeaderNanos < 0 || lostLeaderNanos > election.minNanos())
            throw new IllegalArgumentException("lostLeaderNanos must be between 0 and the minimum election timeout of "
                    + election.minNanos() + " ns, was " + lostLeaderNanos);
        if (transferNanos < 1)
            throw new IllegalArgumentException("transferNanos must be at least 1, was " + transferNanos);
        if (maxReads < 1) throw new IllegalArgumentException("maxReads must be at least 1, was " + maxReads);
    }

    public static ConsensusConfig defaults() {
        return new ConsensusConfig(
                Range.ofMillis(600, 1200),
                Range.ofMillis(150, 300),
                Range.ofMillis(100, 200),
                100 * MILLIS,
                600 * MILLIS,
                4096);
    }

    public long minElectionNanos() {
        return election.minNanos();
    }

    public long maxElectionNanos() {
        return election.maxNanos();
    }
}
