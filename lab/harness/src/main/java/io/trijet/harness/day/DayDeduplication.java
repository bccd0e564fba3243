// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.day;

import io.trijet.harness.cluster.ClusterException;
import io.trijet.harness.cluster.DeduplicationCounts;
import io.trijet.harness.ledger.ClientLedger;
import io.trijet.harness.ledger.LedgerEntry;
import io.trijet.harness.promise.CopyJudge;
import io.trijet.harness.promise.PromiseBreach;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// Watches a day's topics with deduplication. It reads the nodes' counters between events, so that a check without an
/// answer excuses a second copy only in its own event. Single-threaded.
final class DayDeduplication {
    private static final long NEVER = Long.MAX_VALUE;

    private final DayCluster cluster;
    private final List<String> topics;
    private final List<CopyJudge.Unanswered> excuses = new ArrayList<>();
    private DeduplicationCounts counts = DeduplicationCounts.NONE;
    private long readMicros;
    /// When the topics got deduplication, or `NEVER` if they do not have it yet.
    private long fromMicros;

    /// If `isDeferred`, the topics have no deduplication until `switchOn`.
    DayDeduplication(DayCluster cluster, List<String> topics, boolean isDeferred) {
        this.cluster = cluster;
        this.topics = topics;
        fromMicros = isDeferred ? NEVER : 0;
    }

    boolean covers(String topic) {
        return fromMicros != NEVER && topics.contains(topic);
    }

    /// Gives the existing topics deduplication.
    void switchOn() throws ClusterException, InterruptedException {
        for (var topic : topics) cluster.operator().run("topic", "create", topic, "--deduplicate");
        fromMicros = LedgerEntry.nowMicros();
    }

    /// Reads the counters, and returns their increase since the last reading.
    DeduplicationCounts read() throws IOException, InterruptedException {
        long begunMicros = LedgerEntry.nowMicros();
        var total = cluster.deduplicationCounts();
        var increase = total.since(counts);
        excuses.add(new CopyJudge.Unanswered(readMicros, LedgerEntry.nowMicros(), increase.unknown()));
        counts = total;
        readMicros = begunMicros;
        return increase;
    }

    /// Judges the messages that were sent before the last reading. There are later ones if the day ends early.
    List<PromiseBreach> breaches(ClientLedger ledger) {
        var all = new ArrayList<>(excuses);
        all.add(new CopyJudge.Unanswered(readMicros, Long.MAX_VALUE, Long.MAX_VALUE));
        return new CopyJudge(ledger, topics, fromMicros).breaches(all);
    }

    DayResult.Deduplication result(ClientLedger ledger) {
        var judge = new CopyJudge(ledger, topics, fromMicros);
        return new DayResult.Deduplication(topics, judge.judgedCount(), judge.secondCopyCount(), counts);
    }
}
