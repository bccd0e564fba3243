// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.transaction;

import io.trijet.cluster.config.TransactionLimits;
import io.trijet.environment.Job;
import io.trijet.environment.Job.Next;
import io.trijet.environment.ReadPriority;
import io.trijet.environment.Tunable;
import io.trijet.protocol.message.PropertyNames;
import io.trijet.protocol.name.Names;
import io.trijet.shard.index.IndexFeeder;
import io.trijet.shard.index.IndexedMessage;
import io.trijet.shard.message.MessageWriter;
import io.trijet.shard.state.StateAdmission;
import io.trijet.shard.state.StateSnapshot;
import io.trijet.storage.PersistentMap;
import io.trijet.storage.StorageContext;
import io.trijet.storage.index.Checkpoints;
import io.trijet.storage.index.LogIndex;
import java.io.IOException;
import java.util.Collection;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The undecided half messages, as a derived index of the log.
///
/// Owned by the shard's lane. Saved after a fixed amount of log, so that a restart reads only what follows. The leader
/// retains the log from the oldest undecided half message on, so one that is no longer in the log was decided, and
/// anything missing here can be rebuilt from the remaining log.
public final class PendingTransactions implements LogIndex, IndexFeeder {
    private static final String DIRECTORY = "transactions";
    /// The delay after which the transaction checker delivers a message that an operator has committed, if that has
    /// not happened yet. It is the smallest possible value, because 0 selects the default timeout.
    private static final int VERDICT_DELAY_SECONDS = 1;
    /// The number of transactions saved in one step, before other tasks get to run. A step takes well under a
    /// millisecond.
    private static final Tunable STEP = new Tunable("PendingTransactions.STEP", 2000, 1);

    private final StorageContext context;
    private final Checkpoints files;
    private final Supplier<Settings> settings;
    private final FirstHalfMessage first;
    private final long savedEveryBytes;
    /// The positions of the half messages for which the leader has appended a commit or rollback that is still
    /// above the high watermark.
    private final Set<Long> decidedAbove = new HashSet<>();

    private PersistentMap<Long, PendingTransaction> pending = PersistentMap.empty();
    private UndecidedCounts counts = new UndecidedCounts();
    private Runnable whenFed = () -> {};

    /// The shard's memory check; null in offline commands.
    private @Nullable StateAdmission admission;

    private long position;
    private long savedPosition;
    /// The snapshot being written; null if there is none.
    private @Nullable PendingSnapshot writing;

    /// The settings of the index. At most `max` half messages may be undecided at once. The index is saved after
    /// every `savedEveryBytes` of log, which is read only at opening. `longestImmunityMillis` caps the delay that a
    /// message can request before its first status check.
    public record Settings(TransactionLimits limits, int max, long savedEveryBytes, long longestImmunityMillis) {}

    /// Returns the position of a record below which there is no half message.
    public interface FirstHalfMessage {
        long record() throws IOException;
    }

    private PendingTransactions(
            StorageContext context, Checkpoints files, Supplier<Settings> settings, FirstHalfMessage first) {
        this.context = context;
        this.files = files;
        this.settings = settings;
        this.first = first;
        savedEveryBytes = settings.get().savedEveryBytes;
    }

    /// Opens the index on disk. If none exists, `first` supplies the log position from which it is rebuilt.
    /// `failed` is called once if the disk fails, and the node must then stop.
    public static PendingTransactions open(
            StorageContext context, Supplier<Settings> settings, FirstHalfMessage first, Consumer<IOException> failed)
            throws IOException {
        var own = new StorageContext(
                context.disk().directory(DIRECTORY),
                context.lane(),
                context.clock(),
                context.meter(),
                context.tuning());
        var opened = new PendingTransactions(own, Checkpoints.open(own, failed), settings, first);
        opened.load();
        return opened;
    }

    private void load() throws IOException {
        writing = null;
        decidedAbove.clear();
        pending = PersistentMap.empty();
        counts = new UndecidedCounts();
        var saved = files.latest();
        position = saved.isPresent() ? saved.get().position() : first.record();
        savedPosition = position;
        if (saved.isPresent()) PendingSnapshot.read(saved.get().state(), this::insert);
    }

    /// Starts charging the transactions to the node's memory budget as replicated state.
    public void accountIn(StateAdmission shardAdmission) {
        admission = shardAdmission;
        account();
    }

    private void account() {
        if (admission != null) admission.countTransactions(pending.size());
    }

    private void insert(PendingTransaction added) {
        remove(added.position());
        put(added.ofTopic(counts.add(added.topic())).due(firstDueNanos(added)));
    }

    private void remove(long halfPosition) {
        var known = pending.get(halfPosition);
        if (known == null) return;
        counts.remove(known.topic());
        pending = pending.without(known.position());
    }

    /// Returns an immutable snapshot of the nonzero transaction counts by topic. It is incomplete while it has the
    /// key `PendingTransaction.UNKNOWN_TOPIC`.
    public Map<String, Long> undecidedByTopic() {
        return counts.snapshot();
    }

    public void setTopic(PendingTransaction transaction, String topic) {
        counts.remove(transaction.topic());
        put(transaction.ofTopic(counts.add(topic)));
    }

    private void put(PendingTransaction transaction) {
        pending = pending.with(transaction.position(), transaction);
    }

    // ---- The leader's queries and updates

    public int count() {
        return pending.size();
    }

    /// Returns whether another half message can be accepted.
    public boolean hasRoom() {
        return hasRoomAfter(0);
    }

    /// Returns whether another half message fits once `unindexedCount` stored ones have been indexed.
    public boolean hasRoomAfter(long unindexedCount) {
        return pending.size() + unindexedCount < settings.get().max
                && (admission == null || admission.admitsTransaction(pending.size(), unindexedCount));
    }

    private boolean isBelowMax() {
        return pending.size() < settings.get().max;
    }

    /// Counts a rejected half message, and returns the error message for its producer.
    public String reject() {
        return admission != null && isBelowMax()
                ? pending.size() + " transactions are undecided: " + admission.reject()
                : rejection();
    }

    /// Returns a human-readable reason why half messages are rejected.
    public String rejection() {
        var limit = admission != null && isBelowMax()
                ? admission.describe()
                : "max-pending-transactions is " + settings.get().max;
        return pending.size() + " transactions are undecided, " + limit
                + ": check whether their producers respond to transaction checks";
    }

    /// Sets the listener that is called after each indexing step.
    public void whenFed(Runnable listener) {
        whenFed = listener;
    }

    /// Returns the undecided transaction at this position, or null if it is decided or no half message has been
    /// indexed there.
    @Nullable
    public PendingTransaction undecided(long halfPosition) {
        return decidedAbove.contains(halfPosition) ? null : pending.get(halfPosition);
    }

    /// Returns the first pending transaction at or after this position, even if a commit or rollback for it lies
    /// above the high watermark.
    public Optional<PendingTransaction> firstFrom(long halfPosition) {
        return Optional.ofNullable(pending.ceilingKey(halfPosition)).map(pending::get);
    }

    /// Returns an immutable snapshot of all pending transactions, in log order.
    public Collection<PendingTransaction> all() {
        return pending.values();
    }

    /// Records that the leader has appended a decision, so that it appends no other for this transaction in its
    /// term.
    public void decided(long halfPosition) {
        decidedAbove.add(halfPosition);
    }

    /// Returns true if the leader has appended a decision that is not yet committed and indexed.
    public boolean isBeingDecided(long halfPosition) {
        return decidedAbove.contains(halfPosition);
    }

    /// Records that the leader has just sent a check, and schedules the next one after the check interval.
    public void checkSent(PendingTransaction transaction) {
        put(transaction.due(nextDueNanos()));
    }

    /// Clears the in-memory set of commits and rollbacks above the high watermark when a new term starts: each is
    /// either in the log or lost.
    public void forgetUnsafe() {
        decidedAbove.clear();
    }

    // ---- Feeding

    @Override
    public long position() {
        return position;
    }

    /// Returns the indexed position, even if the index has not been saved up to there. The index can always be
    /// rebuilt, because the log is retained from the oldest undecided half message on; see `oldestReferred`.
    @Override
    public long durablePosition() {
        return position;
    }

    @Override
    public long oldestReferred() {
        if (pending.isEmpty()) return Long.MAX_VALUE;
        var oldest = pending.get(pending.firstKey());
        return oldest == null ? Long.MAX_VALUE : oldest.record();
    }

    @Override
    public void add(IndexedMessage message) {
        if (message.preparedTransactionOffset() != 0) addDecision(message);
        else if (message.queue().topic().equals(Names.HALF_TOPIC))
            addHalf(message, HalfMessages.immunitySeconds(message.properties()));
        else if (message.queue().topic().equals(Names.HALF_OPERATION_TOPIC)) countChecks(message);
    }

    /// Accepts only the messages that `add` ignores. The others are never part of a batch.
    @Override
    public boolean stage(IndexedMessage message) {
        var topic = message.queue().topic();
        return message.preparedTransactionOffset() == 0
                && !topic.equals(Names.HALF_TOPIC)
                && !topic.equals(Names.HALF_OPERATION_TOPIC);
    }

    private void addDecision(IndexedMessage message) {
        decide(message.preparedTransactionOffset());
        if (HalfMessages.isCommit(message.sysFlag()) && message.queue().equals(HalfMessages.VERDICTS))
            addHalf(message, VERDICT_DELAY_SECONDS);
    }

    private void decide(long halfPhysicalOffset) {
        long halfPosition = MessageWriter.position(halfPhysicalOffset);
        remove(halfPosition);
        decidedAbove.remove(halfPosition);
    }

    private void addHalf(IndexedMessage message, int immunitySeconds) {
        var topic = message.properties().get(PropertyNames.REAL_TOPIC).orElse(Names.HALF_TOPIC);
        var added = new PendingTransaction(
                message.record(),
                message.position(),
                message.storeMillis(),
                immunitySeconds,
                0,
                0,
                CheckTurns.NONE,
                topic);
        insert(added);
    }

    private void countChecks(IndexedMessage message) {
        var checked = message.properties().get(PropertyNames.CHECKED_HALF_MESSAGES);
        if (checked.isEmpty()) return;
        for (long halfPosition : HalfMessages.checked(checked.get())) {
            var known = pending.get(halfPosition);
            if (known != null) put(known.checked(nextDueNanos()));
        }
    }

    /// Returns when to send the next status check for a transaction that was just indexed or loaded. The first
    /// check is due after an initial delay from the store time; a wall-clock jump cannot extend the wait beyond
    /// that delay. If checks began before a restart, the next is due one interval from now.
    private long firstDueNanos(PendingTransaction transaction) {
        if (transaction.checks() > 0) return nextDueNanos();
        long wait = transaction.immunitySeconds() > 0
                ? Math.min(transaction.immunitySeconds() * 1000L, settings.get().longestImmunityMillis)
                : settings.get().limits.timeout().toMillis();
        long age = context.clock().wallMillis() - transaction.storeMillis();
        return context.clock().nanos() + Math.clamp(wait - age, 0, wait) * 1_000_000;
    }

    private long nextDueNanos() {
        return context.clock().nanos() + settings.get().limits.checkInterval().toNanos();
    }

    @Override
    public void fedTo(long fed) {
        assert fed >= position : fed + " below " + position;
        position = fed;
        account();
        if (position - savedPosition >= savedEveryBytes && writing == null) save();
        whenFed.run();
    }

    @Override
    public void flushStep() {
        if (position > savedPosition && writing == null) save();
    }

    private void save() {
        savedPosition = position;
        var snapshot = new PendingSnapshot(pending.values());
        writing = snapshot;
        long at = position;
        Job.in(context.lane(), "pending transactions at " + at, ReadPriority.BACKGROUND, () -> flushStep(snapshot, at))
                .run();
    }

    private Next flushStep(PendingSnapshot snapshot, long at) throws IOException {
        if (writing != snapshot) return Next.DONE;
        if (!snapshot.writeSome(context.tuned(STEP))) return Next.MORE;
        writing = null;
        // A postponed save is retried after more log is indexed; until then a restart replays more.
        files.save(at, snapshot.bytes(), () -> {});
        return Next.DONE;
    }

    // ---- Truncation and deletion

    @Override
    public void truncateAfter(long cut) throws IOException {
        if (cut >= position) return;
        files.truncateAfter(cut);
        load();
        account();
    }

    @Override
    public void deleteBelow(long below) {
        while (!pending.isEmpty() && pending.firstKey() < below) remove(pending.firstKey());
        account();
    }

    @Override
    public void restart(long start, StateSnapshot checkpoint) throws IOException {
        files.clear();
        writing = null;
        decidedAbove.clear();
        pending = PersistentMap.empty();
        counts = new UndecidedCounts();
        position = start;
        savedPosition = start;
        account();
    }

    @Override
    public void close() {}
}
