// SPDX-License-Identifier: Apache-2.0
package io.trijet.offline.backup;

import io.trijet.api.answer.LogAnswers.BackupSource;
import io.trijet.api.answer.LogAnswers.LeaderEnd;
import io.trijet.api.answer.LogAnswers.LogExtent;
import io.trijet.broker.backup.ClusterSource.Cluster;
import io.trijet.broker.backup.ClusterSource.Extent;
import io.trijet.broker.backup.ClusterSource.State;
import io.trijet.broker.backup.ConfirmedEnd;
import io.trijet.broker.backup.SourceNode;
import io.trijet.offline.nodes.NodeHttp;
import io.trijet.storage.LogPoint;
import io.trijet.storage.kept.KeptFetchRequest;
import io.trijet.storage.kept.KeptFetchResponse;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.net.URLEncoder;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/// A node that a backup reads through its control API.
final class HttpNode implements SourceNode {
    private static final int NOT_FOUND = 404;
    private static final int GONE = 410;
    private static final int UNAVAILABLE = 503;

    private final NodeHttp node;

    HttpNode(NodeHttp node) {
        this.node = node;
    }

    @Override
    public String address() {
        return node.url();
    }

    @Override
    public Cluster cluster() throws IOException {
        var source = node.get("/v1/backup").read(BackupSource.class);
        return new Cluster(source.cluster(), source.clusterId(), source.segmentBytes(), source.brokerNames());
    }

    @Override
    public ConfirmedEnd confirmedEnd(String shard) throws IOException {
        var answer = node.get("/v1/backup/end?group=" + encoded(shard));
        if (answer.status() == NOT_FOUND) return new ConfirmedEnd.Unsupported();
        if (answer.status() == UNAVAILABLE) return new ConfirmedEnd.NoLeader();
        return new ConfirmedEnd.At(answer.read(LeaderEnd.class).safeEnd());
    }

    @Override
    public Extent extent(String shard, long end) throws IOException {
        var extent = node.get("/v1/backup/extent?group=" + encoded(shard) + "&from=" + end)
                .read(LogExtent.class);
        var start = new LogPoint(extent.startTerm(), extent.start(), extent.startChain());
        return new Extent(start, extent.safeEnd(), extent.termBefore());
    }

    @Override
    public Optional<MemorySegment> records(String shard, long from) throws IOException {
        var answer = node.get("/v1/backup/records?group=" + encoded(shard) + "&from=" + from);
        if (answer.status() == GONE) return Optional.empty();
        return Optional.of(MemorySegment.ofArray(answer.requireOk().body()));
    }

    @Override
    public KeptFetchResponse kept(String shard, KeptFetchRequest request) throws IOException {
        var point = request.point();
        var answer = node.get("/v1/backup/kept?group=" + encoded(shard) + "&after=" + point.end() + "&record="
                + point.record()
                + "&checksum=" + point.crc() + "&until=" + request.until() + "&file=" + request.file() + "&offset="
                + request.offset());
        // Version 0.1.0 has no kept messages.
        if (answer.status() == NOT_FOUND) return new KeptFetchResponse.Whole(request.until());
        if (answer.status() == GONE) return new KeptFetchResponse.Unknown();
        var body = answer.requireOk().body();
        if (body.length == 0) return new KeptFetchResponse.Whole(request.until());
        var head = ByteBuffer.wrap(body);
        return new KeptFetchResponse.Piece(
                head.getLong(),
                head.getLong(),
                head.getLong(),
                MemorySegment.ofArray(body).asSlice(head.position()));
    }

    @Override
    public Optional<State> state(String shard) throws IOException {
        var body = node.get("/v1/backup/checkpoint?group=" + encoded(shard))
                .requireOk()
                .content();
        if (body.byteSize() == 0) return Optional.empty();
        return Optional.of(new State(body.asByteBuffer().getLong(), body.asSlice(Long.BYTES)));
    }

    private static String encoded(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8);
    }
}
