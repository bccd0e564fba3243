// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.broker.BrokerNode;
import io.trijet.broker.backup.ClusterSource.Cluster;
import io.trijet.broker.backup.ClusterSource.Extent;
import io.trijet.broker.backup.ClusterSource.State;
import io.trijet.broker.backup.ConfirmedEnd;
import io.trijet.broker.backup.SourceNode;
import io.trijet.broker.log.BackupPiece;
import io.trijet.environment.QueryCaller;
import io.trijet.storage.index.Checkpoints;
import io.trijet.storage.kept.KeptFetchRequest;
import io.trijet.storage.kept.KeptFetchResponse;
import io.trijet.world.World;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.Optional;
import java.util.function.BiConsumer;

/// The connection of the `backup` command to one member: the routes of its control API, without HTTP. It also reaches a
/// member that is partitioned from the others. Each call advances the world until the response arrives.
final class BackupLink implements SourceNode {
    private static final long TIMEOUT_NANOS = 3 * RunPlan.SECOND;

    private final SimulatedMember member;
    private final World world;
    private final Conditions conditions;

    /// The network behavior and state shared by all links of one `backup` run.
    interface Conditions {
        /// Advances time by the network delay of one request. Throws if the request is lost.
        void simulateTransit(boolean isForKept) throws IOException;

        /// Called when a node cannot confirm the log end with the leader, so the backup guarantees no
        /// particular end.
        void unconfirmed();
    }

    BackupLink(SimulatedMember member, World world, Conditions conditions) {
        this.member = member;
        this.world = world;
        this.conditions = conditions;
    }

    @Override
    public String address() {
        return member.id().name();
    }

    @Override
    public Cluster cluster() throws IOException {
        var config = node(false).config();
        if (config.added().lacksAdvertisedShard())
            throw new IOException(address() + " has not opened all broker names");
        return new Cluster(
                config.cluster(),
                config.clusterId(),
                config.settings().storage().segmentBytes(),
                config.shards());
    }

    @Override
    public ConfirmedEnd confirmedEnd(String shard) throws IOException {
        ConfirmedEnd end = ask(shard, false, (node, answer) -> ConfirmedEnd.request(node, shard, answer));
        if (end instanceof ConfirmedEnd.Unsupported) conditions.unconfirmed();
        return end;
    }

    @Override
    public Extent extent(String shard, long end) throws IOException {
        var piece = piece(shard, end);
        return new Extent(piece.start(), piece.safeEnd(), piece.termBefore());
    }

    @Override
    public Optional<MemorySegment> records(String shard, long from) throws IOException {
        var piece = piece(shard, from);
        return from < piece.start().position() ? Optional.empty() : Optional.of(piece.records());
    }

    private BackupPiece piece(String shard, long from) throws IOException {
        return ask(shard, false, (node, answer) -> node.backupPiece(shard, from, answer));
    }

    @Override
    public KeptFetchResponse kept(String shard, KeptFetchRequest ask) throws IOException {
        KeptFetchResponse next = ask(shard, true, (node, answer) -> node.kept(shard, ask, answer));
        if (next instanceof KeptFetchResponse.Whole(long end) && end < ask.until())
            throw new IOException(address() + " does not have all kept files yet");
        return next;
    }

    @Override
    public Optional<State> state(String shard) throws IOException {
        Optional<Checkpoints.Checkpoint> found = ask(shard, false, (node, answer) -> node.checkpoint(shard, answer));
        return found.map(checkpoint -> new State(checkpoint.position(), checkpoint.state()));
    }

    private BrokerNode node(boolean isForKept) throws IOException {
        conditions.simulateTransit(isForKept);
        return member.broker()
                .filter(_ -> member.isServing())
                .orElseThrow(() -> new IOException("cannot connect to " + address()));
    }

    private <T> T ask(String shard, boolean isForKept, BiConsumer<BrokerNode, QueryCaller<T>> request)
            throws IOException {
        var node = node(isForKept);
        if (!node.config().shards().contains(shard)
                || !node.keptElsewhere(shard).isEmpty())
            throw new IOException(address() + " keeps no messages of " + shard);
        var answers = new ArrayList<T>();
        try {
            request.accept(node, answers::add);
        } catch (IllegalArgumentException e) {
            throw new IOException(address() + " has not opened " + shard + " yet", e);
        }
        world.runUntil(() -> !answers.isEmpty() || !member.machine().isUp(), TIMEOUT_NANOS);
        if (answers.isEmpty()) throw new IOException(address() + " did not answer");
        return answers.getFirst();
    }
}
