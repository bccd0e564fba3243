// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.node;

import static io.trijet.cluster.config.Limit.MAX_PENDING_TRANSACTIONS;

import io.trijet.cluster.config.NodeConfig;
import io.trijet.cluster.leader.LeaderShare;
import io.trijet.cluster.retention.ComparedSetting;
import io.trijet.environment.CachedReads;
import io.trijet.environment.Scope;
import io.trijet.protocol.message.MessageCodec;
import io.trijet.replication.CheckpointSource;
import io.trijet.replication.Membership;
import io.trijet.replication.Replication;
import io.trijet.replication.ReplicationMode;
import io.trijet.replication.log.ReplicationParts;
import io.trijet.shard.ShardContext;
import io.trijet.shard.append.Appender;
import io.trijet.shard.append.PendingAppends;
import io.trijet.shard.archive.Archiver;
import io.trijet.shard.index.MessageArrivals;
import io.trijet.shard.index.MessageKeys;
import io.trijet.shard.index.TimerCounter;
import io.trijet.shard.leader.ShardLeadership;
import io.trijet.shard.log.Checkpointer;
import io.trijet.shard.log.DelayedSpace;
import io.trijet.shard.log.DeletionCount;
import io.trijet.shard.log.Housekeeping;
import io.trijet.shard.log.Indexer;
import io.trijet.shard.log.LoggedMessages;
import io.trijet.shard.log.ReclaimableLog;
import io.trijet.shard.log.ShardIndexes;
import io.trijet.shard.log.StoreTimes;
import io.trijet.shard.log.TailStarts;
import io.trijet.shard.log.TopicMessageSizes;
import io.trijet.shard.log.TopicRetention;
import io.trijet.shard.message.MessageFinder;
import io.trijet.shard.message.MessageWriter;
import io.trijet.shard.message.NextQueueOffsets;
import io.trijet.shard.message.SendCapacity;
import io.trijet.shard.request.RequestHandlers;
import io.trijet.shard.state.Catalog;
import io.trijet.shard.state.ChangeEvents;
import io.trijet.shard.state.RecentForks;
import io.trijet.shard.state.StateMachine;
import io.trijet.shard.state.StateProposals;
import io.trijet.shard.state.StateSnapshot;
import io.trijet.shard.statistics.TrafficCounters;
import io.trijet.shard.statistics.TrafficMemory;
import io.trijet.shard.timer.Timers;
import io.trijet.shard.topic.BrokerTopics;
import io.trijet.shard.transaction.PendingTransactions;
import io.trijet.storage.CommitLog;
import io.trijet.storage.DamagePolicy;
import io.trijet.storage.DataDirectory;
import io.trijet.storage.LogIdentity;
import io.trijet.storage.StorageContext;
import io.trijet.storage.index.Checkpoints;
import io.trijet.storage.index.Checkpoints.Checkpoint;
import io.trijet.storage.index.ConsumeQueues;
import io.trijet.storage.index.DamagedRunException;
import io.trijet.storage.index.QueueKey;
import io.trijet.storage.index.QueueRunRepair;
import io.trijet.storage.kept.KeptArchive;
import io.trijet.storage.kept.KeptExchange;
import io.trijet.storage.kept.KeptMessages;
import io.trijet.storage.kept.MessageKeeper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.MemorySegment;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/// Opens one shard's log and indexes, and assembles everything that uses them.
final class ShardAssembly {
    /// The number of damaged index files at which a start fails. The next start continues with the others.
    private static final int MAX_INDEX_ATTEMPTS = 16;
    private final ReplicationOpener opener;
    private final NodeParts node;
    private final NodeConfig config;
    private final Membership membership;
    private final ShardContext context;

    ShardAssembly(NodeParts node, String shard, int number, Membership membership, ReplicationOpener opener) {
        this.opener = opener;
        this.node = node;
        this.config = node.config();
        this.membership = membership;
        var environment = node.environment();
        this.context = new ShardContext(
                config, shard, number, environment, Scope.on(environment.lanes().apply(shard)));
    }

    /// Waits for the disk. Declaring that lets the consume queues prefetch what they search.
    ShardParts build() throws IOException {
        return CachedReads.blocking(this::open);
    }

    private ShardParts open() throws IOException {
        var disk = DataDirectory.shard(context.environment().disk(), context.number());
        var files = new StorageContext(
                disk, context.lane(), context.clock(), node.gauges().of(context.number()), context.tuning());
        var settings = config.settings();
        var log = CommitLog.open(
                files,
                new LogIdentity(config.clusterId(), context.name()),
                settings.storage(),
                config.mode() == ReplicationMode.SINGLE ? DamagePolicy.REFUSE : DamagePolicy.REPAIR);
        log.shareScrubPace(node.scrubPace());
        var arrivals = new MessageArrivals();
        var checkpoints = Checkpoints.open(files, ShardAssembly::stop);
        var indexes = openIndexes(files, log, checkpoints, arrivals);
        var kept = KeptMessages.open(files, MessageKeys::read, node.indexMemory());
        indexes.keys().setOlderKeys(kept.keys());
        long segmentBytes = settings.storage().segmentBytes();
        var keeper = new MessageKeeper(files, log, indexes.queues(), kept, segmentBytes, ShardAssembly::stop);
        var archive = new KeptArchive(
                files,
                context.environment().objects(),
                log,
                kept,
                segmentBytes,
                new Archived(indexes.queues(), arrivals));
        if (node.clock().hasNoSavedState())
            checkpoints
                    .latest()
                    .map(latest -> StateSnapshot.newestTimestampOf(latest.state()))
                    .ifPresent(node.clock()::lastStored);
        var exchange = new KeptExchange(log, kept, keeper, ShardAssembly::stop);
        var replication = opener.open(
                config.mode(),
                new ReplicationParts(
                        context.name(),
                        settings.replication(),
                        membership,
                        log,
                        context.environment(),
                        node.detector(),
                        disk.directory("replication"),
                        new StoredCheckpoints(checkpoints),
                        exchange,
                        new LeaderShare(config, node.routes().leads(), context.number()),
                        node.cluster().level(),
                        node.cluster().nodes().of(context.number()),
                        node.site()));
        return join(new Stored(log, indexes, arrivals, checkpoints, keeper, archive, exchange), replication);
    }

    /// Opens the indexes. Damage that this meets is repaired by the next attempt.
    private ShardIndexes openIndexes(
            StorageContext files, CommitLog log, Checkpoints checkpoints, MessageArrivals arrivals) throws IOException {
        for (int attempt = 1; ; attempt++) {
            var own = files.withOwnScope();
            try {
                new QueueRunRepair(own, new LoggedMessages(log, context.tuning())).run();
                var indexes = ShardIndexes.open(
                        own,
                        config.settings().index(),
                        node.indexMemory(),
                        this::transactions,
                        arrivals,
                        ShardAssembly::stop);
                fitToLog(log, indexes, checkpoints);
                return indexes;
            } catch (DamagedRunException e) {
                own.lane().close();
                if (attempt == MAX_INDEX_ATTEMPTS) throw e;
            }
        }
    }

    private PendingTransactions.Settings transactions() {
        var settings = config.settings();
        return new PendingTransactions.Settings(
                settings.transactions(),
                settings.limits().count(MAX_PENDING_TRANSACTIONS),
                settings.index().pendingLogBytes(),
                node.cluster().retention().agreement().largestKnown(ComparedSetting.RETENTION));
    }

    /// Trims the indexes and checkpoints to the log's range. They may refer to records that were lost in a crash or
    /// deleted by retention.
    private static void fitToLog(CommitLog log, ShardIndexes indexes, Checkpoints checkpoints) throws IOException {
        checkpoints.truncateAfter(log.end());
        indexes.all().truncateAfter(log.end());
        indexes.all().deleteBelow(log.startPosition());
        DerivedState.restartIfLost(log, indexes.queues(), indexes.all(), checkpoints);
    }

    /// The shard's on-disk components: its log, indexes, checkpoints and long-term message storage.
    private record Stored(
            CommitLog log,
            ShardIndexes indexes,
            MessageArrivals arrivals,
            Checkpoints checkpoints,
            MessageKeeper keeper,
            KeptArchive archive,
            KeptExchange kept) {}

    /// Handles events of the archive (object storage). It updates the consume queues when messages move there, and
    /// wakes waiting consumers when a download ends.
    private record Archived(ConsumeQueues queues, MessageArrivals arrivals) implements KeptArchive.Listener {
        @Override
        public void moved(Set<String> topics) {
            queues.olderChanged(topics);
        }

        @Override
        public void readable(QueueKey queue) {
            arrivals.fetched(queue);
        }

        @Override
        public void failed(IOException why) {
            throw new UncheckedIOException("the index of an archived file cannot be written", why);
        }
    }

    private ShardParts join(Stored stored, Replication replication) {
        var log = stored.log();
        var indexes = stored.indexes();
        var queues = indexes.queues();
        var pending = new PendingAppends(context);
        var appender = new Appender(context, log, replication, pending);
        var machine = new StateMachine(context, appender, node.cluster().memory());
        var forks = new RecentForks(context, machine, replication);
        var finder = new MessageFinder(
                context,
                log,
                queues,
                replication,
                node.cluster().access(),
                stored.archive()::isArchived,
                forks::mayBeReused);
        var timers = new TimerCounter(context, new TimerCounter.Sources(indexes.timers(), log, queues, finder));
        indexes.waiting().countIn(timers);
        var housekeeping = new Housekeeping(
                context,
                node.detector(),
                node.cluster().retention(),
                new Housekeeping.Sources(
                        log,
                        indexes.all(),
                        stored.keeper(),
                        stored.archive(),
                        stored.checkpoints(),
                        replication,
                        appender,
                        new DelayedSpace(context, node.cluster().retention(), log, indexes, timers.tally())));
        housekeeping.everySecond(timers::everySecond);
        var nextOffsets = new NextQueueOffsets(queues, context.tuning());
        var indexer = new Indexer(
                context,
                log,
                new Indexer.Targets(
                        indexes.all(), machine, nextOffsets, appender, housekeeping.deleter()::deleteBelow));
        var capacity = new SendCapacity(pending, indexer::isOverrun, housekeeping.disk()::rejection, context.meter());
        var writing = new ShardWriting(appender, pending, new MessageWriter(context, appender, capacity, nextOffsets));
        var storage = new ShardStorage(
                log,
                queues,
                indexes.keys(),
                indexes.transactions(),
                new Timers(
                        indexes.timers(),
                        timers.tally(),
                        context.clock(),
                        () -> config.settings().delays()),
                finder,
                new StoreTimes(queues, log, stored.archive()::newestMillis),
                new TopicMessageSizes(context, queues),
                stored.arrivals(),
                housekeeping,
                stored.kept(),
                indexer::isOverrun);
        var leadership = new ShardLeadership(context, appender, replication, log, indexes.all()::position);
        var services = new ShardServices(
                node,
                context,
                storage,
                replication,
                leadership,
                writing,
                state(machine, forks, writing, leadership),
                new TrafficCounters(
                        context.clock(),
                        new TrafficMemory(
                                context.memory(), () -> config.shards().size())));
        indexes.transactions().accountIn(services.state().machine().admission());
        return parts(services, stored, indexer);
    }

    private ShardState state(
            StateMachine machine, RecentForks forks, ShardWriting writing, ShardLeadership leadership) {
        Supplier<Catalog> whole = context.isFirst()
                ? () -> machine.state().catalog()
                : node.cluster().catalog()::published;
        return new ShardState(
                machine,
                new StateProposals(
                        machine, writing.appender(), writing.pending(), leadership, new ChangeEvents(node.events())),
                () -> whole.get().of(context.name()),
                BrokerTopics.of(config, context.name(), whole),
                forks);
    }

    private ShardParts parts(ShardServices services, Stored stored, Indexer indexer) {
        var indexes = stored.indexes().all();
        var checkpoints = stored.checkpoints();
        var machine = services.state().machine();
        var appender = services.writing().appender();
        var housekeeping = services.storage().housekeeping();
        stored.keeper().setTail(new TailStarts(stored.log(), context.tuning()));
        var checkpointer = new Checkpointer(
                context,
                new Checkpointer.Sources(
                        checkpoints, stored.indexes().queues(), machine, appender, indexer, housekeeping.deleter()));
        var cluster = services.node().cluster();
        var retention = new TopicRetention(
                context,
                cluster.retention(),
                new TopicRetention.Sources(
                        stored.log(),
                        stored.indexes().queues(),
                        services.storage().times(),
                        stored.archive(),
                        appender,
                        machine::state,
                        services.state().catalog(),
                        () -> context.isFirst() || cluster.catalog().isKnown(),
                        () -> context.isFirst() || cluster.knowsSettings()));
        var archiver = new Archiver(
                context,
                new Archiver.Sources(
                        stored.archive(),
                        stored.log(),
                        stored.indexes().queues(),
                        machine,
                        appender,
                        services.leadership(),
                        cluster.level(),
                        indexer::hasCaughtUp,
                        cluster.retention(),
                        cluster::knowsSettings));
        var reclaimable = new ReclaimableLog(
                context,
                new ReclaimableLog.Sources(
                        stored.log(),
                        stored.indexes().queues(),
                        stored.keeper(),
                        services.storage().sizes(),
                        retention::firstKeptOffsets));
        var deletions = new DeletionCount(
                context, cluster.retention(), stored.log(), housekeeping.disk().delayed(), retention);
        cluster.retention().forecasts().register(context.name(), deletions);
        housekeeping.disk().estimateReclaimable(reclaimable::bytesBelow);
        housekeeping.retention().beforeLogBegins(retention::logBegins);
        housekeeping.everySecond(retention::everySecond);
        housekeeping.everySecond(archiver::everySecond);
        housekeeping.everySecond(services.storage().sizes()::everySecond);
        housekeeping.everySecond(indexer::tryAgain);
        housekeeping.everySecond(checkpointer::tick);
        housekeeping.everySecond(services.traffic()::sample);
        var features = Features.of(services);
        for (var feature : features) housekeeping.everySecond(feature::everySecond);
        var handlers = new RequestHandlers();
        for (var feature : features) feature.install(handlers);
        return new ShardParts(services, indexes, indexer, checkpoints, checkpointer, handlers, features);
    }

    /// Stops the node after an I/O error by rethrowing it unchecked. Any uncaught exception on a shard's thread is
    /// fatal.
    private static void stop(IOException why) {
        throw new UncheckedIOException("an index cannot be written", why);
    }

    /// Adapts the shard's checkpoints to the interface that replication uses.
    private record StoredCheckpoints(Checkpoints checkpoints) implements CheckpointSource {
        @Override
        public Optional<Checkpoint> latest() {
            return checkpoints.latest();
        }

        @Override
        public int messagesIn(MemorySegment payload) {
            int count = 0;
            for (long at = 0; at < payload.byteSize(); at += MessageCodec.storedBytes(payload, at)) count++;
            return count;
        }
    }
}
