// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.backup;

import io.trijet.broker.backup.BlockingLog.NewRecord;
import io.trijet.environment.Disk;
import io.trijet.storage.DataDirectory;
import io.trijet.storage.LogIdentity;
import io.trijet.storage.LogPoint;
import io.trijet.storage.StorageConfig;
import io.trijet.storage.kept.KeptFetchRequest;
import io.trijet.storage.kept.KeptFetchResponse;
import io.trijet.storage.record.RecordKind;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/// A cluster of one group that is backed up: its log grows, loses its oldest segments or its end, and cannot always be
/// read.
class CopiedCluster implements ClusterSource, AutoCloseable {
    static final Cluster CLUSTER = new Cluster("shop", "c1", 4096, List.of("broker-a"));
    static final int RECORD_BYTES = 512;

    private final BlockingLog log;
    private long term = 1;
    /// The term's first record is here.
    private long termStart;
    private long lagBytes;
    private int readable = Integer.MAX_VALUE;
    private Runnable beforeRead = () -> {};

    CopiedCluster(LogThread thread, Disk root) throws IOException {
        log = BlockingLog.open(
                thread,
                DataDirectory.shard(root, 0),
                new LogIdentity("c1", "broker-a"),
                StorageConfig.withSegments(CLUSTER.segmentBytes()));
    }

    void grow(int records) throws IOException {
        var added = new ArrayList<NewRecord>();
        for (int i = 0; i < records; i++)
            added.add(new NewRecord(RecordKind.MESSAGES, term, MemorySegment.ofArray(new byte[RECORD_BYTES - 32])));
        log.append(added);
        log.fsync();
    }

    /// As retention does.
    void deleteBelow(long position) {
        try {
            log.deleteBelow(position);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// A replica is promoted that lacks what follows the first `records`, which are in one segment.
    void promoteWith(int records) throws IOException {
        var kept = log.read(0, records * RECORD_BYTES);
        log.resetTo(new LogIdentity("c1", "broker-a").origin());
        log.appendCopy(kept);
        log.fsync();
        term++;
        termStart = log.last().position();
    }

    LogPoint end() throws IOException {
        return log.last();
    }

    /// Only so many more reads succeed.
    void failAfter(int reads) {
        readable = reads;
    }

    /// The node that is read reports a safe end that is so many records behind the leader's.
    void lagBy(int records) {
        lagBytes = (long) records * RECORD_BYTES;
    }

    void beforeNextRead(Runnable change) {
        beforeRead = change;
    }

    @Override
    public Cluster cluster() {
        return CLUSTER;
    }

    @Override
    public OptionalLong confirmedEnd(String shard) throws IOException {
        return OptionalLong.of(log.last().position());
    }

    @Override
    public Extent extent(String brokerName, long end) throws IOException {
        long safeEnd = log.last().position() - lagBytes;
        if (safeEnd < end) throw new IOException("no node has position " + end);
        return new Extent(log.startPoint(), safeEnd, end > termStart ? term : term - 1);
    }

    @Override
    public Optional<MemorySegment> records(String brokerName, long from) throws IOException {
        if (readable-- == 0) throw new IOException("no node is responding");
        var change = beforeRead;
        beforeRead = () -> {};
        change.run();
        return from < log.startPoint().position() ? Optional.empty() : Optional.of(log.read(from, 1024));
    }

    @Override
    public KeptFetchResponse kept(String brokerName, KeptFetchRequest ask) {
        return new KeptFetchResponse.Whole(ask.until());
    }

    @Override
    public State state(String brokerName) throws IOException {
        return new State(log.last().position(), MemorySegment.ofArray(new byte[] {1, 2, 3}));
    }

    @Override
    public boolean preferNode(int index) {
        return index == 0;
    }

    @Override
    public void close() throws IOException {
        log.close();
    }
}
