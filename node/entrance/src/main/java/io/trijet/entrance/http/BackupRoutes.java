// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.http;

import static io.trijet.entrance.http.HttpAnswers.send;

import io.helidon.http.HeaderNames;
import io.helidon.webserver.http.Handler;
import io.helidon.webserver.http.HttpRouting;
import io.helidon.webserver.http.ServerRequest;
import io.helidon.webserver.http.ServerResponse;
import io.trijet.api.answer.LogAnswers.BackupSource;
import io.trijet.api.answer.LogAnswers.LeaderEnd;
import io.trijet.api.answer.LogAnswers.LogExtent;
import io.trijet.broker.backup.ConfirmedEnd;
import io.trijet.broker.log.BackupPiece;
import io.trijet.storage.index.Checkpoints;
import io.trijet.storage.kept.KeptFetchRequest;
import io.trijet.storage.kept.KeptFetchResponse;
import io.trijet.storage.kept.KeptPoint;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.util.function.Consumer;

/// The routes through which `trijet backup` reads a cluster: the shards, and each shard's safe end, records and latest
/// checkpoint. They are read-only but expose messages, so `guard` throws for an unauthorized caller. `docs/http-api.md`
/// has their parameters.
record BackupRoutes(NodeQueries queries, Consumer<ServerRequest> guard) {
    private static final String BYTES = "application/octet-stream";

    void routes(HttpRouting.Builder routing) {
        ControlApi.get(routing, "/v1/backup", guarded((_, response) -> send(response, cluster())));
        ControlApi.get(routing, "/v1/backup/end", guarded((request, response) -> send(response, end(request))));
        ControlApi.get(routing, "/v1/backup/extent", guarded(this::extent));
        ControlApi.get(routing, "/v1/backup/records", guarded(this::records));
        ControlApi.get(routing, "/v1/backup/kept", guarded(this::kept));
        ControlApi.get(routing, "/v1/backup/checkpoint", guarded(this::checkpoint));
    }

    private Handler guarded(Handler route) {
        return (request, response) -> {
            guard.accept(request);
            try {
                route.handle(request, response);
            } catch (IllegalArgumentException e) {
                throw Problem.wrongParameter(String.valueOf(e.getMessage()), "GET /v1/backup lists the broker names");
            }
        };
    }

    private BackupSource cluster() {
        var node = queries.requiredNode().config();
        if (node.added().lacksAdvertisedShard())
            throw new Problem(
                    409,
                    "Broker names are missing",
                    "this node has not opened " + String.join(", ", node.added().unopened()) + " yet",
                    "restart it, or use another node");
        return new BackupSource(
                node.cluster(),
                node.clusterId(),
                node.self().name(),
                node.settings().storage().segmentBytes(),
                node.shards());
    }

    private LeaderEnd end(ServerRequest request) {
        var shard = shard(request);
        return switch (queries.confirmedEnd(shard)) {
            case ConfirmedEnd.At(long position) -> new LeaderEnd(position);
            case ConfirmedEnd.NoLeader() ->
                throw new Problem(
                        503,
                        "No leader",
                        "this node cannot reach a leader of " + shard,
                        "use another node, or try again");
            case ConfirmedEnd.Unsupported() ->
                throw new Problem(
                        404,
                        "Not supported yet",
                        "the leader may be running an earlier version",
                        "run 'trijet upgrade --finish' once every node has the new version");
        };
    }

    private void extent(ServerRequest request, ServerResponse response) {
        var piece = queries.backupPiece(shard(request), ControlApi.position(request, "from"));
        send(
                response,
                new LogExtent(
                        piece.start().position(),
                        piece.start().term(),
                        piece.start().chain(),
                        piece.safeEnd(),
                        piece.termBefore()));
    }

    private void records(ServerRequest request, ServerResponse response) {
        var piece = queries.backupPiece(shard(request), ControlApi.position(request, "from"));
        rejectDeleted(piece);
        var records = piece.records();
        queries.held().send(records.byteSize(), () -> {
            response.contentLength(records.byteSize());
            ResponseBody.send(response, BYTES, body -> body.write(records));
        });
    }

    private static void rejectDeleted(BackupPiece piece) {
        long start = piece.start().position();
        if (piece.from() < start)
            throw new Problem(
                    410,
                    "Deleted",
                    "the log starts at " + start + ": retention has deleted everything before it",
                    "request that position or a later one");
    }

    private void kept(ServerRequest request, ServerResponse response) {
        var point = new KeptPoint(ControlApi.position(request, "after"), ControlApi.position(request, "record"), (int)
                ControlApi.position(request, "checksum"));
        var ask = new KeptFetchRequest(
                point,
                ControlApi.position(request, "until"),
                ControlApi.position(request, "file"),
                ControlApi.position(request, "offset"));
        if (ask.offset() < 0) throw Problem.wrongParameter("offset is " + ask.offset(), "specify 0 or more");
        var body = switch (queries.kept(shard(request), ask)) {
            case KeptFetchResponse.Piece piece ->
                ByteBuffer.allocate(
                                Math.toIntExact(3 * Long.BYTES + piece.bytes().byteSize()))
                        .putLong(piece.file())
                        .putLong(piece.total())
                        .putLong(piece.offset())
                        .put(piece.bytes().asByteBuffer())
                        .array();
            case KeptFetchResponse.Whole(long end) when end >= ask.until() -> new byte[0];
            case KeptFetchResponse.Whole _ ->
                throw new Problem(
                        503,
                        "Not ready",
                        "the node is still writing, repairing or fetching the next files of kept messages",
                        "try again in a moment");
            case KeptFetchResponse.Unknown _ ->
                throw new Problem(
                        410,
                        "Deleted",
                        "this node does not have the last kept message that the caller has",
                        "repeat the request without 'record'");
        };
        response.header(HeaderNames.CONTENT_TYPE, BYTES).send(body);
    }

    private void checkpoint(ServerRequest request, ServerResponse response) {
        var found = queries.checkpoint(shard(request));
        response.header(HeaderNames.CONTENT_TYPE, BYTES);
        if (found.isPresent()) stream(found.get(), response);
        else response.send(new byte[0]);
    }

    /// Sends a checkpoint in chunks, because it may be too large for the heap.
    private static void stream(Checkpoints.Checkpoint checkpoint, ServerResponse response) {
        var state = checkpoint.state().asByteBuffer();
        response.contentLength((long) Long.BYTES + state.remaining());
        try (var out = response.outputStream()) {
            out.write(ByteBuffer.allocate(Long.BYTES)
                    .putLong(checkpoint.position())
                    .array());
            Channels.newChannel(out).write(state);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Returns the broker name in the request. Throws a `Problem` unless this node has a replica of that shard.
    private String shard(ServerRequest request) {
        var shard = request.query()
                .first("group")
                .orElseThrow(() -> Problem.wrongParameter("group is missing", "GET /v1/backup lists the broker names"));
        queries.requireLocalReplica(shard);
        return shard;
    }
}
