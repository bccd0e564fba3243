// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.cluster.config.BrokerLimits;
import io.trijet.cluster.config.Limit;
import io.trijet.cluster.config.NodeConfig;
import io.trijet.cluster.config.TransactionLimits;
import io.trijet.cluster.retention.ClusterRetention;
import io.trijet.environment.Address;
import io.trijet.environment.MemoryHolder;
import io.trijet.environment.NodeId;
import io.trijet.environment.Scope;
import io.trijet.environment.Tuning;
import io.trijet.protocol.Permission;
import io.trijet.protocol.body.TopicConfig;
import io.trijet.protocol.message.MessageDraft;
import io.trijet.protocol.message.MessageProperties;
import io.trijet.protocol.message.WireHost;
import io.trijet.protocol.setting.TopicSettings;
import io.trijet.replication.Acknowledgement;
import io.trijet.replication.CheckpointSource;
import io.trijet.replication.FeatureLevel;
import io.trijet.replication.FlushMode;
import io.trijet.replication.Leadership;
import io.trijet.replication.Membership;
import io.trijet.replication.Replication;
import io.trijet.replication.ReplicationMode;
import io.trijet.replication.WantedVoters;
import io.trijet.replication.detector.DetectorConfig;
import io.trijet.replication.detector.FailureDetector;
import io.trijet.replication.detector.LeaderCounts;
import io.trijet.replication.log.ReplicationParts;
import io.trijet.replication.mode.ReplicationFactory;
import io.trijet.shard.append.AppendListener;
import io.trijet.shard.append.Appender;
import io.trijet.shard.append.PendingAppends;
import io.trijet.shard.archive.Archiver;
import io.trijet.shard.index.MessageKeys;
import io.trijet.shard.leader.ShardLeadership;
import io.trijet.shard.log.Checkpointer;
import io.trijet.shard.log.DelayedSpace;
import io.trijet.shard.log.Housekeeping;
import io.trijet.shard.log.Indexer;
import io.trijet.shard.log.ShardIndexes;
import io.trijet.shard.log.StoreTimes;
import io.trijet.shard.log.TopicRetention;
import io.trijet.shard.message.MessageWriter;
import io.trijet.shard.message.NextQueueOffsets;
import io.trijet.shard.message.SendCapacity;
import io.trijet.shard.state.SharedCatalog;
import io.trijet.shard.state.StateChange;
import io.trijet.shard.state.StateMachine;
import io.trijet.shard.state.StateMemory;
import io.trijet.shard.timer.TimerTally;
import io.trijet.shard.transaction.PendingTransactions;
import io.trijet.storage.CommitLog;
import io.trijet.storage.DamagePolicy;
import io.trijet.storage.LogIdentity;
import io.trijet.storage.Retention;
import io.trijet.storage.StorageConfig;
import io.trijet.storage.StorageContext;
import io.trijet.storage.index.Checkpoints;
import io.trijet.storage.index.IndexConfig;
import io.trijet.storage.index.IndexMemory;
import io.trijet.storage.index.QueueKey;
import io.trijet.storage.kept.KeptArchive;
import io.trijet.storage.kept.KeptExchange;
import io.trijet.storage.kept.KeptMessages;
import io.trijet.storage.kept.MessageKeeper;
import io.trijet.world.SimulatedArchive;
import io.trijet.world.SimulatedNetwork;
import io.trijet.world.SimulatedNode;
import io.trijet.world.World;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/// One replica of a shard without request handlers. Its segments hold three messages each and its periodic work runs
/// every second, so that a test of deletion takes milliseconds. The log is kept for two hours.
public final class ShardFixture {
    public static final int SEGMENT_BYTES = 4096;
    public static final int MESSAGES_PER_SEGMENT = 3;

    private static final String NAME = "broker-a";
    private static final Address ADDRESS = new Address("127.0.0.1", 10_911);

    public final World world;
    public final SimulatedNetwork network;
    public final SimulatedNode node;
    public final SimulatedArchive objects;
    public final ShardContext context;
    public final CommitLog log;
    public final IndexMemory indexMemory;
    public final ShardIndexes indexes;
    public final Replication replication;
    public final Appender appender;
    public final MessageWriter writer;
    public final StateMachine machine;
    public final ClusterRetention cluster;
    public final Housekeeping.Sources maintained;
    public final Housekeeping housekeeping;
    public final TopicRetention topics;
    public final Checkpointer checkpointer;
    public final Indexer indexer;
    public final Archiver.Sources archiving;

    // What a node learns from its first shard.
    public boolean isCatalogKnown = true;
    public boolean knowsSettings = true;

    private final Checkpoints checkpoints;
    private final List<SimulatedNode> nodes = new ArrayList<>();

    /// A shard in mode `sync`.
    public record Replicas(ShardFixture leader, ShardFixture follower) {}

    public static ShardFixture single() throws IOException {
        return single(FeatureLevel.NEWEST);
    }

    public static ShardFixture single(int featureLevel) throws IOException {
        return start(ReplicationMode.SINGLE, List.of(new NodeId("n0")), featureLevel, Tuning.STANDARD)
                .getFirst();
    }

    public static ShardFixture single(Tuning tuning) throws IOException {
        return start(ReplicationMode.SINGLE, List.of(new NodeId("n0")), FeatureLevel.NEWEST, tuning)
                .getFirst();
    }

    public static Replicas pair() throws IOException {
        var both = start(
                ReplicationMode.SYNC,
                List.of(new NodeId("n0"), new NodeId("n1")),
                FeatureLevel.NEWEST,
                Tuning.STANDARD);
        return new Replicas(both.getFirst(), both.getLast());
    }

    private static List<ShardFixture> start(ReplicationMode mode, List<NodeId> ids, int featureLevel, Tuning tuning)
            throws IOException {
        var world = new World(1);
        var network = new SimulatedNetwork(world);
        var objects = new SimulatedArchive(world);
        var members = ids.stream()
                .map(id -> new NodeConfig.Member(id, ADDRESS, ADDRESS))
                .toList();
        var replicas = new ArrayList<ShardFixture>();
        for (var id : ids) {
            var config = new NodeConfig("trijet", "cluster", id, members, List.of(NAME), mode, settings());
            var replica = new ShardFixture(world, network, objects, config, featureLevel, tuning);
            for (var other : ids) if (!other.equals(id)) replica.cluster.received(other, replica.cluster.ownReport());
            replicas.add(replica);
        }
        for (var replica : replicas) for (var each : replicas) replica.nodes.add(each.node);
        replicas.getFirst().runSeconds(1);
        return replicas;
    }

    private static NodeConfig.Settings settings() {
        return NodeConfig.Settings.defaults(StorageConfig.withSegments(SEGMENT_BYTES), FlushMode.SYNC)
                .with(new Retention.Limits(Duration.ofHours(2), Long.MAX_VALUE, 85, 95))
                .with(BrokerLimits.defaults()
                        .with(Limit.RETENTION_INTERVAL, Duration.ofSeconds(1))
                        .with(Limit.CHECKPOINT_INTERVAL, Duration.ofMillis(500))
                        .with(Limit.SLAVE_TIMEOUT, Duration.ofMillis(500))
                        .with(Limit.ARCHIVE_AFTER, 1));
    }

    private ShardFixture(
            World world,
            SimulatedNetwork network,
            SimulatedArchive objects,
            NodeConfig config,
            int featureLevel,
            Tuning tuning)
            throws IOException {
        this.world = world;
        this.network = network;
        this.objects = objects;
        node = new SimulatedNode(world, network, config.self());
        node.whenFailed(ShardFixture::fail);
        node.archive(objects);
        node.tuning(tuning);
        var environment = node.start();
        context = new ShardContext(config, NAME, 0, environment, Scope.on(node.lane(NAME)));
        FeatureLevel.begin(node.disk(), featureLevel);
        var level = FeatureLevel.open(node.disk());

        var files = new StorageContext(node.disk().directory("group-0"), context.lane(), node.clock(), node.meter());
        var identity = new LogIdentity(config.clusterId(), NAME);
        CommitLog.format(files, identity, config.settings().storage());
        log = CommitLog.open(files, identity, config.settings().storage(), DamagePolicy.REFUSE);
        var transactions = new PendingTransactions.Settings(TransactionLimits.defaults(), 0, Long.MAX_VALUE, 0);
        indexMemory = new IndexMemory(context.memory());
        indexes = ShardIndexes.open(
                files, IndexConfig.DEFAULT, indexMemory, () -> transactions, (_, _, _) -> {}, ShardFixture::fail);
        var queues = indexes.queues();
        checkpoints = Checkpoints.open(files, ShardFixture::fail);
        var kept = KeptMessages.open(files, MessageKeys::read, IndexMemory.standalone());
        var keeper = new MessageKeeper(files, log, queues, kept, SEGMENT_BYTES, ShardFixture::fail);
        var wiring = new Wiring();
        var archive = new KeptArchive(files, environment.objects(), log, kept, SEGMENT_BYTES, wiring);

        var directories = new TreeMap<NodeId, String>();
        for (var id : config.memberIds()) directories.put(id, id.name());
        var membership =
                Membership.of(config.clusterId(), node.id(), node.id().name(), config.memberIds(), directories);
        var detector = new FailureDetector(membership, DetectorConfig.defaults(), environment);
        var exchange = new KeptExchange(log, kept, keeper, ShardFixture::fail);
        replication = ReplicationFactory.open(
                config.mode(),
                new ReplicationParts(
                        NAME,
                        config.settings().replication(),
                        membership,
                        log,
                        environment,
                        detector,
                        node.disk().directory("replication"),
                        wiring,
                        exchange,
                        wiring,
                        level,
                        wiring,
                        _ -> ""));

        var pending = new PendingAppends(context);
        var offsets = new NextQueueOffsets(queues, context.tuning());
        appender = new Appender(context, log, replication, pending);
        machine = new StateMachine(context, appender, new StateMemory(config, context.memory()));
        cluster = new ClusterRetention(config, node.clock(), new SharedCatalog());
        var tally = new TimerTally(context.memory().open(MemoryHolder.METRIC_SAMPLES), () -> 0);
        tally.complete();
        var delayed = new DelayedSpace(context, cluster, log, indexes, tally);
        maintained = new Housekeeping.Sources(
                log, indexes.all(), keeper, archive, checkpoints, replication, appender, delayed);
        housekeeping = new Housekeeping(context, detector, cluster, maintained);
        indexer = new Indexer(
                context,
                log,
                new Indexer.Targets(indexes.all(), machine, offsets, appender, housekeeping.deleter()::deleteBelow));
        writer = new MessageWriter(
                context,
                appender,
                new SendCapacity(pending, indexer::isOverrun, housekeeping.disk()::rejection, node.meter()),
                offsets);
        checkpointer = new Checkpointer(
                context,
                new Checkpointer.Sources(checkpoints, queues, machine, appender, indexer, housekeeping.deleter()));
        topics = new TopicRetention(
                context,
                cluster,
                new TopicRetention.Sources(
                        log,
                        queues,
                        new StoreTimes(queues, log, archive::newestMillis),
                        archive,
                        appender,
                        machine::state,
                        () -> machine.state().catalog(),
                        () -> isCatalogKnown,
                        () -> knowsSettings));
        var leadership = new ShardLeadership(context, appender, replication, log, indexes.all()::position);
        archiving = new Archiver.Sources(
                archive,
                log,
                queues,
                machine,
                appender,
                leadership,
                level,
                indexer::hasCaughtUp,
                cluster,
                () -> knowsSettings);
        var archiver = new Archiver(context, archiving);
        housekeeping.retention().beforeLogBegins(topics::logBegins);
        housekeeping.everySecond(topics::everySecond);
        housekeeping.everySecond(archiver::everySecond);
        housekeeping.everySecond(checkpointer::tick);

        detector.start();
        on(() -> replication.start(wiring));
    }

    /// A task that may throw.
    public interface ShardTask {
        void run() throws IOException;
    }

    /// Runs the task on the shard's lane, now.
    public void on(ShardTask task) {
        node.lane(NAME).run(() -> orFail(task));
    }

    private static void orFail(ShardTask task) {
        try {
            task.run();
        } catch (IOException e) {
            fail(e);
        }
    }

    private static void fail(Throwable why) {
        throw new AssertionError(why);
    }

    public void startHousekeeping() {
        on(housekeeping::start);
    }

    public void runSeconds(int seconds) {
        world.runFor(Duration.ofSeconds(seconds).toNanos());
    }

    /// Lets time pass while all replicas are paused, which costs nothing.
    public void skip(Duration time) {
        nodes.forEach(SimulatedNode::pause);
        world.runFor(time.toNanos());
        nodes.forEach(SimulatedNode::resume);
    }

    /// Skips the time, and lets retention act on that.
    public void age(Duration time) {
        skip(time);
        runSeconds(8);
    }

    public void propose(StateChange change) {
        on(() -> assertThat(machine.propose(change, AppendListener.NOBODY)).isTrue());
    }

    /// Creates or changes a topic with one queue.
    public void putTopic(String topic, Map<String, String> attributes) {
        var config = TopicConfig.of(topic, 1, Permission.READ_WRITE).withAttributes(new TreeMap<>(attributes));
        propose(new StateChange.TopicsPut(List.of(config)));
    }

    public void retainHours(String topic, int hours) {
        putTopic(topic, Map.of(TopicSettings.RETENTION.storedName(), Integer.toString(hours)));
    }

    /// Appends messages, and lets a second pass.
    public void send(String topic, int count) {
        append(topic, count);
        runSeconds(1);
    }

    public void append(String topic, int count) {
        var body = MemorySegment.ofArray(new byte[1000]);
        var drafts =
                List.of(new MessageDraft(topic, 0, 0, 0, 0, WireHost.of(ADDRESS), 0, 0, MessageProperties.NONE, body));
        int bytes = (int) writer.payloadBytes(drafts);
        for (int i = 0; i < count; i++)
            on(() -> writer.append(new QueueKey(topic, 0), drafts, bytes, AppendListener.NOBODY));
    }

    /// The offset of the oldest message that the topic still serves.
    public long minOffset(String topic) {
        return node.lane(NAME).read(() -> indexes.queues().minOffset(new QueueKey(topic, 0)));
    }

    /// Connects the parts as a broker does, except that no snapshot is installed.
    private final class Wiring
            implements Replication.Listener, KeptArchive.Listener, CheckpointSource, LeaderCounts, WantedVoters {
        @Override
        public void safe(long safeEnd) {
            appender.safe(safeEnd);
            machine.safe(safeEnd);
            indexer.safe(safeEnd);
        }

        @Override
        public void leadership(Leadership leadership) {
            appender.close();
            machine.rewind();
            indexer.restart(indexer.position());
            safe(replication.safeEnd());
            if (leadership instanceof Leadership.Leading(long term)) indexer.readTail(() -> appender.open(term));
        }

        @Override
        public void acknowledgement(Acknowledgement acknowledgement) {
            appender.acknowledgement(acknowledgement);
        }

        @Override
        public void truncated(long position) {
            assertThat(position).isGreaterThanOrEqualTo(indexer.position());
        }

        @Override
        public boolean mayKeepBelow(long position) {
            return true;
        }

        @Override
        public boolean startAdvanced(long position) {
            return false;
        }

        @Override
        public void emptied(long position) {
            throw new AssertionError("the replica needs a snapshot at " + position);
        }

        @Override
        public void restored(long position, MemorySegment state) {
            emptied(position);
        }

        @Override
        public void failed(IOException why) {
            fail(why);
        }

        @Override
        public void moved(Set<String> movedTopics) {
            indexes.queues().olderChanged(movedTopics);
        }

        @Override
        public void readable(QueueKey queue) {}

        @Override
        public Optional<Checkpoints.Checkpoint> latest() {
            return checkpoints.latest();
        }

        @Override
        public int messagesIn(MemorySegment payload) {
            return 1;
        }

        @Override
        public boolean shouldTransfer() {
            return false;
        }

        @Override
        public int of(NodeId member) {
            return 0;
        }

        @Override
        public Set<NodeId> wanted() {
            return Set.of();
        }

        @Override
        public boolean keeps(NodeId member) {
            return true;
        }
    }
}
