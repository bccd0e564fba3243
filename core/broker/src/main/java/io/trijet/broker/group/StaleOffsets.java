// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.group;

import io.trijet.cluster.BrokerMetric;
import io.trijet.environment.Address;
import io.trijet.environment.ColdReadException;
import io.trijet.environment.MemoryAccount;
import io.trijet.environment.MemoryHolder;
import io.trijet.environment.Meter;
import io.trijet.protocol.Fields;
import io.trijet.protocol.PullSysFlag;
import io.trijet.protocol.name.Names;
import io.trijet.replication.Leadership;
import io.trijet.shard.ShardContext;
import io.trijet.shard.feature.Feature;
import io.trijet.shard.state.RecentForks;
import io.trijet.shard.state.StateMachine;
import io.trijet.storage.index.ConsumeQueues;
import io.trijet.storage.index.QueueKey;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.OptionalLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Detects consumers whose queue offsets may count messages of an earlier generation. Owned by the shard's lane.
///
/// The queues continue where the surviving log ends, so such a consumer would skip the new messages below its offset.
/// An offset does not reveal which messages it counts. So while a fork applies to a consumer (`RecentForks`), an offset
/// is trusted up to the group's committed one, or else the queue's end at the fork, and up to the highest offset that
/// this node has returned on the same connection. If that offset is forgotten, the consumer repeats messages, but never
/// skips one.
public final class StaleOffsets implements Feature {
    static final int MAX_READERS = 100_000;

    static final String REMEDY =
            "once every consumer has run since the data loss, set validate-offsets-for = 0s to end validation";

    private static final Logger LOG = LoggerFactory.getLogger(StaleOffsets.class);
    private static final long WARNING_INTERVAL_NANOS = Duration.ofMinutes(10).toNanos();

    private static final long READER_BYTES = 128;

    /// The part of the shared memory budget that is left free for client registrations.
    private static final long HEADROOM_BYTES = 4 << 20;

    /// The number of offsets that a push consumer may have cached. By default it stops pulling when its cache spans
    /// 2,000 offsets (`consumeConcurrentlyMaxSpan`).
    private static final int CACHE_SPAN = 2_100;

    /// Placeholder group names for offset lookups, which name no group. They are not valid as real group names.
    private static final String LOOKED_UP = "(looked up)";

    private static final String MINIMUM = "(minimum)";

    /// A consumer of one queue, identified by the address of its connection.
    public record Reader(Address client, String group, QueueKey queue) {}

    private final ShardContext context;
    private final RecentForks forks;
    private final ConsumeQueues queues;
    private final StateMachine machine;
    private final ValidatedConsumers validated;
    private final CorrectedReaders corrected;
    private final LastOffsets lastOffsets;
    private final ForkOffsets forkOffsets;
    private final Meter meter;
    private final MemoryAccount memory;

    /// The highest offset returned to each reader, least recently served first.
    private final LinkedHashMap<Reader, Long> given = new LinkedHashMap<>();

    private long nextWarningNanos;

    public StaleOffsets(ShardContext context, RecentForks forks, ConsumeQueues queues, StateMachine machine) {
        this.context = context;
        nextWarningNanos = context.clock().nanos();
        this.forks = forks;
        this.queues = queues;
        this.machine = machine;
        validated = new ValidatedConsumers(context, machine, forks);
        corrected = new CorrectedReaders(context.clock());
        lastOffsets = new LastOffsets(context.clock());
        forkOffsets = new ForkOffsets(context, queues);
        meter = context.meter();
        memory = context.account(MemoryHolder.TRACKED_READERS);
    }

    /// Discards all tracked consumers, because any leadership change may start a new log history with different
    /// offsets.
    @Override
    public void leadership(Leadership leadership) {
        forgetAll();
    }

    @Override
    public void rebuilt() {
        forgetAll();
    }

    @Override
    public void everySecond() {
        if (!isValidating()) forgetAll();
        validated.everySecond();
    }

    /// Returns true while consumers' offsets are validated, which is for a limited time after a lossy recovery or
    /// restore.
    public boolean isValidating() {
        return forks.lowest().isPresent();
    }

    public static boolean isVerified(Fields request) {
        return Boolean.parseBoolean(request.get(PullSysFlag.OFFSET_VERIFIED));
    }

    public boolean isChecked(Reader reader) {
        return forkOf(reader).isPresent();
    }

    private OptionalLong forkOf(Reader reader) {
        return forks.lowestFor(reader.group, reader.queue.topic(), reader.client);
    }

    boolean generationBeganIn(long term) {
        return forks.lineage().lastTerm() == term;
    }

    /// Checks a pull's offset after possible data loss. If the offset may count lost messages, returns the earlier
    /// offset at which the consumer must resume; otherwise returns empty. A push consumer may be rewound further,
    /// because a rewind makes it discard its cached messages.
    public OptionalLong correction(Reader reader, long queueOffset, boolean isPush) throws ColdReadException {
        var movedTo = validate(reader, queueOffset, isPush);
        if (movedTo.isEmpty()) return movedTo;
        remember(reader, given.getOrDefault(reader, 0L));
        warnOfRewind(reader, queueOffset, movedTo.getAsLong());
        return movedTo;
    }

    private void warnOfRewind(Reader reader, long from, long to) {
        if (context.clock().nanos() - nextWarningNanos < 0) return;
        nextWarningNanos = context.clock().nanos() + WARNING_INTERVAL_NANOS;
        LOG.warn(
                "broker={} group={} queue={} client={} from={} to={} a consumer is rewound, because its offset may"
                        + " count lost messages; {}",
                context.name(),
                reader.group,
                reader.queue,
                reader.client,
                from,
                to,
                REMEDY);
    }

    private OptionalLong validate(Reader reader, long queueOffset, boolean isPush) throws ColdReadException {
        var fork = forkOf(reader);
        if (fork.isEmpty()) return OptionalLong.empty();
        var committed = machine.offset(reader.group, reader.queue);
        long resumed = Math.max(committed.orElse(0), queues.minOffset(reader.queue));
        if (queueOffset <= resumed || wasGiven(reader, queueOffset)) return OptionalLong.empty();
        long forked = forkOffsets.firstFrom(reader.queue, fork.getAsLong());
        // The retries of messages above the committed offset may be lost. A failover must not interrupt every
        // consumer for the few that a lagging replica lacks.
        if (queueOffset <= forked && (committed.isEmpty() || forks.arePromotions())) return OptionalLong.empty();
        meter.add(BrokerMetric.OFFSETS_DISTRUSTED, 1);
        long movedTo = committed.isPresent() ? resumed : Math.max(resumed, forked - (isPush ? CACHE_SPAN : 0));
        corrected.add(reader, queueOffset, movedTo, maxReaders());
        countMemory();
        return OptionalLong.of(movedTo);
    }

    private boolean wasGiven(Reader reader, long queueOffset) {
        return queueOffset <= given.getOrDefault(reader, 0L)
                || queueOffset == given.getOrDefault(new Reader(reader.client, LOOKED_UP, reader.queue), 0L)
                || lastOffsets.stoppedAt(reader, queueOffset);
    }

    /// Returns true if an offset commit on this connection may be treated as coming from an admin tool. This
    /// requires that the connection has not pulled the queue, and that no forced recovery is in progress.
    boolean mayBeTool(Reader reader) {
        return !given.containsKey(reader) && !forks.isRecovering();
    }

    public boolean admitsCommit(Reader reader, long queueOffset) throws ColdReadException {
        if (validate(reader, queueOffset, false).isEmpty()) return true;
        validated.startOver(reader);
        return false;
    }

    /// Returns true if the consumer's periodic commits may still carry its offset from before the broker rewound
    /// it; see `CorrectedReaders`.
    boolean isSettling(Reader reader, long committed) {
        return corrected.isSettling(reader, committed, given.getOrDefault(reader, 0L));
    }

    /// Called when a consumer queries the group's offset. Clients do so when they are assigned a queue, so this
    /// consumer no longer holds a stale offset.
    void queried(Reader reader) {
        corrected.remove(reader);
    }

    /// Returns the offset at which a consumer must resume if it pulls beyond the queue's end. Such a consumer has
    /// read messages that were since lost, and may have missed those that replaced them. It resumes at the group's
    /// committed offset if that is valid, and otherwise at the queue's start.
    public long correctionBeyond(Reader reader, long end) {
        if (reader.group.equals(Names.TOOLS_GROUP)) return end;
        meter.add(BrokerMetric.OFFSETS_DISTRUSTED, 1);
        long committed = machine.offset(reader.group, reader.queue).orElse(0);
        return Math.max(committed <= end ? committed : 0, queues.minOffset(reader.queue));
    }

    /// Records the next offset returned by a valid pull, so that the consumer's later pulls and commits up to that
    /// offset are accepted.
    public void recordReturned(Reader reader, long nextOffset) {
        validated.pulled(reader);
        lastOffsets.recordReturned(reader, nextOffset, maxReaders());
        remember(reader, Math.max(nextOffset, given.getOrDefault(reader, 0L)));
    }

    /// Records the result of a client's offset lookup, so that a pull from exactly that offset is not treated as
    /// stale.
    public void lookedUp(Address client, QueueKey queue, long queueOffset) {
        if (isValidating()) remember(new Reader(client, LOOKED_UP, queue), queueOffset);
    }

    void reportedMinimum(Address client, QueueKey queue) {
        if (isValidating()) remember(new Reader(client, MINIMUM, queue), 0);
    }

    /// Records that a client looked up the queue's maximum offset, so that a pull from there is not treated as
    /// stale.
    ///
    /// The lookup is ignored if it follows one for the minimum offset. `DefaultLitePullConsumerImpl.seek` sends
    /// that pair to range-check its own offset, which may be stale and equal the maximum by chance.
    void reportedMaximum(Address client, QueueKey queue, long queueOffset) {
        if (given.remove(new Reader(client, MINIMUM, queue)) == null) lookedUp(client, queue, queueOffset);
    }

    private void remember(Reader reader, long queueOffset) {
        given.putLast(reader, queueOffset);
        if (given.size() > maxReaders()) given.pollFirstEntry();
        countMemory();
    }

    private int maxReaders() {
        return memory.hasRoom(HEADROOM_BYTES) ? MAX_READERS : (int) (memory.minimumBytes() / READER_BYTES);
    }

    private void countMemory() {
        memory.set(READER_BYTES * (given.size() + corrected.count()) + validated.bytes() + lastOffsets.bytes());
    }

    private void forgetAll() {
        given.clear();
        corrected.clear();
        lastOffsets.clear();
        forkOffsets.clear();
        validated.forgetPulls();
        memory.set(0);
    }
}
