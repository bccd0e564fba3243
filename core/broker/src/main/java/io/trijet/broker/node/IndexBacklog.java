// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.node;

import io.trijet.environment.Tunable;
import io.trijet.replication.detector.FailureDetector;
import io.trijet.shard.ShardContext;
import io.trijet.shard.log.Indexer;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Tracks whether a replica is *behind*: it may have the whole log, but must index much of it before it could serve as
/// the leader. Its node yields all leadership meanwhile.
///
/// Owned by the shard's lane. A replica falls behind when it replays its log, or when the unindexed log exceeds
/// `MAX_BYTES`. It stays behind until it has indexed up to the safe end, so leadership does not follow a backlog that
/// hovers around the limit. See decision 128.
public final class IndexBacklog {
    /// The unindexed log that a new leader works off in about a second.
    public static final Tunable MAX_BYTES = new Tunable("IndexBacklog.MAX_BYTES", 128 << 20, 16 << 10);

    private static final Logger logger = LoggerFactory.getLogger(IndexBacklog.class);

    private final ShardContext context;
    private final Indexer indexer;
    private final FailureDetector detector;
    private final int maxBytes;
    private boolean isBehind;

    IndexBacklog(ShardContext context, Indexer indexer, FailureDetector detector) {
        this.context = context;
        this.indexer = indexer;
        this.detector = detector;
        maxBytes = context.tuned(MAX_BYTES);
    }

    boolean isBehind() {
        return isBehind;
    }

    /// Called after the state was loaded or a damaged index was dropped, and the indexer has taken its first step.
    /// The replica serves nothing until the replay ends, however short the rest is.
    void replayBegan() {
        if (!indexer.hasCaughtUp() && indexer.backlogBytes() > 0) set(true);
    }

    /// Called after the safe end or the indexer has advanced.
    void changed() {
        long bytes = indexer.backlogBytes();
        if (bytes > maxBytes) set(true);
        else if (bytes == 0) set(false);
    }

    private void set(boolean now) {
        if (now == isBehind) return;
        isBehind = now;
        logger.info(
                "behind={} unindexed={} broker={} node={}",
                now,
                indexer.backlogBytes(),
                context.name(),
                context.config().self());
        var why = "it is still indexing the log of " + context.name();
        detector.yieldWhile(context.name() + " indexes", now ? Optional.of(why) : Optional.empty());
    }
}
