// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.clock;

import io.trijet.environment.Clock;
import io.trijet.environment.Environment;
import io.trijet.environment.Job;
import io.trijet.environment.Lane;
import io.trijet.environment.ReadPriority;
import io.trijet.environment.Scope;
import io.trijet.replication.ReplicationMetric;
import io.trijet.replication.detector.FailureDetector;
import io.trijet.replication.detector.HeartbeatSchedule;
import io.trijet.replication.state.TwoSlotFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The single clock that a node uses for timestamps, delayed delivery and retention.
///
/// It follows the node's wall clock, unless that deviates from the other members' clocks or is behind the node's stored
/// time (`ClockRule`); then it advances at the rate of the monotonic clock. `ageMillis` excludes time that neither this
/// node nor a majority of members observed (`ObservedTime`), until an operator confirms the clock.
///
/// Any thread may read it. Decisions are made on the lane `node`: every second, and when a member has responded.
public final class NodeClock implements Clock {
    private static final Logger LOG = LoggerFactory.getLogger(NodeClock.class);
    private static final String FILE = "CLOCK";
    private static final int SLOT_DISTANCE = 2048;
    private static final Duration INTERVAL = Duration.ofSeconds(1);
    private static final int SECONDS_PER_REQUEST = 2;
    private static final int SECONDS_PER_SAVE = 30;

    private final Environment environment;
    private final Clock wall;
    private final IntSupplier members;
    private final Lane lane;
    private final Scope scope;
    private final ClockExchange exchange;
    private final TwoSlotFile file;
    private volatile TimeInUse time;
    private volatile boolean isAgreed;
    private volatile boolean isCompared;
    /// Whether this node's time has been verified: by a majority of the members' clocks, by another member whose
    /// time is verified, or by an operator.
    private boolean isKnown;
    private ClockMemory saved;
    private ClockWarning.Kind warned = ClockWarning.Kind.NONE;
    private long newestStoredMillis;
    private long seconds;

    /// Creates the clock, and reads when the data directory was last in use. `members` supplies the current number
    /// of nodes in the cluster.
    public NodeClock(Environment environment, IntSupplier members) throws IOException {
        this.environment = environment;
        this.members = members;
        wall = environment.clock();
        lane = environment.lanes().apply(FailureDetector.CHANNEL);
        scope = Scope.on(lane);
        exchange = new ClockExchange(wall, environment.network(), environment.meter(), this::knownMillis, this::decide);
        file = new TwoSlotFile(environment.disk(), FILE, ClockMemory.MAX_BYTES, SLOT_DISTANCE);
        long nanos = wall.nanos();
        long own = ownOrigin(nanos);
        var memory = file.initialValue().map(ClockMemory::decode);
        var resumed = memory.flatMap(before -> before.choice(own, nanos));
        isKnown = resumed.isPresent();
        isCompared = isKnown;
        var before = memory.map(ClockMemory::observed).orElseGet(() -> ObservedTime.whole(wall.wallMillis()));
        boolean wasKnown = memory.map(ClockMemory::isKnown).orElse(true);
        time = resumed.map(choice -> TimeInUse.known(choice, before.gaps(), nanos))
                .orElseGet(() -> TimeInUse.begin(before, wasKnown, own, nanos));
        saved = memory();
    }

    /// Returns true if the data directory has no saved clock state, because it is new or was used by an earlier
    /// version.
    public boolean hasNoSavedState() {
        return file.initialValue().isEmpty();
    }

    /// Uses a stored message's timestamp as the time at which the data was last in use. Call before `start`, and
    /// only if there is no saved clock state.
    public void lastStored(long storeMillis) {
        if (storeMillis <= newestStoredMillis) return;
        newestStoredMillis = storeMillis;
        long nanos = wall.nanos();
        time = TimeInUse.begin(ObservedTime.whole(storeMillis), true, ownOrigin(nanos), nanos);
    }

    /// Returns a copy of the environment that uses this clock.
    public Environment environment() {
        return new Environment(
                this,
                environment.lanes(),
                environment.disk(),
                environment.network(),
                environment.randomness(),
                environment.meter(),
                environment.objects(),
                environment.memory(),
                environment.tuning());
    }

    /// Starts comparing clocks with the other members. Call once, from any thread.
    public void start() {
        exchange.start(lane);
        scope.post(Job.in(scope, "comparing clocks", ReadPriority.BACKGROUND, this::tick)::run);
    }

    private Job.Next tick() {
        if (seconds % SECONDS_PER_REQUEST == 0) exchange.requestAll();
        decide();
        warn();
        if (seconds % SECONDS_PER_SAVE == 0) save();
        seconds++;
        return new Job.Next.At(HeartbeatSchedule.after(wall.nanos(), INTERVAL));
    }

    private void decide() {
        long nanos = wall.nanos();
        long own = ownOrigin(nanos);
        var agreed = ClockAgreement.of(own, exchange.origins(), members.getAsInt());
        boolean isReported = agreed.isEmpty() && !isKnown;
        var right = isReported ? ClockAgreement.ofKnown(exchange.knownOrigins()) : agreed;
        long before = time.choice().used();
        boolean isContradicted = ClockAgreement.isContradicted(own, exchange.origins());
        var seen = new ClockRule.Seen(own, right, isKnown, isContradicted, time.certainOrigin(nanos), nanos);
        var choice = ClockRule.next(time.choice(), seen);
        time = right.isPresent() ? time.agreed(choice, isKnown, nanos) : time.with(choice, nanos);
        isAgreed = agreed.isPresent();
        isKnown = right.isPresent() || (isKnown && ClockRule.isNear(choice.used(), before));
        boolean isDisputed = ClockAgreement.isDisputed(choice.used(), exchange.origins(), members.getAsInt());
        if (isKnown || (exchange.haveAllResponded() && !isDisputed)) isCompared = true;
        if (!memory().isLike(saved)) save();
    }

    /// Returns true once the initial comparison of this node's clock with the other members' clocks has finished,
    /// or if none is needed. If the clocks disagree, the comparison waits for further members to break the tie.
    /// Thread-safe.
    public boolean isCompared() {
        return isCompared || members.getAsInt() == 1;
    }

    /// Requests the members' clocks now, without waiting for the next periodic request. Thread-safe.
    public void compare() {
        scope.post(() -> {
            decide();
            exchange.requestAll();
        });
    }

    private OptionalLong knownMillis() {
        return isKnown ? OptionalLong.of(time.millisAt(wall.nanos())) : OptionalLong.empty();
    }

    private long ownOrigin(long nanos) {
        return TimeInUse.originOf(wall.wallMillis(), nanos);
    }

    private ClockWarning warning() {
        long nanos = wall.nanos();
        var now = time;
        return ClockWarning.of(
                wall.wallMillis(), now.millisAt(nanos), now.unconfirmedAt(nanos).gapMillis(), isAgreed);
    }

    private void warn() {
        long nanos = wall.nanos();
        gauge(ReplicationMetric.CLOCK_APART, Math.abs(wall.wallMillis() - time.millisAt(nanos)));
        gauge(ReplicationMetric.CLOCK_UNCONFIRMED, time.unconfirmedAt(nanos).gapMillis());
        var now = warning();
        if (now.kind() == warned) return;
        if (now.kind() == ClockWarning.Kind.NONE) LOG.info("the clock is trusted again");
        else LOG.warn("{}", now.text());
        warned = now.kind();
    }

    private void gauge(ReplicationMetric metric, long millis) {
        // The conversion saturates if the clock error is too large to express in nanoseconds.
        environment.meter().set(metric, TimeUnit.MILLISECONDS.toNanos(millis));
    }

    /// Returns the problem with this node's clock and its remedy; empty if there is none. Thread-safe.
    public Optional<String> trouble() {
        return Optional.of(warning().text()).filter(text -> !text.isEmpty());
    }

    /// Applies an operator's confirmation that this node's wall clock is correct. The `rejection` callback runs on
    /// the `node` lane, with the disagreement or, on success, with an empty value. Thread-safe.
    public void confirm(Consumer<Optional<ClockDisagreement>> rejection) {
        lane.post(() -> {
            long nanos = wall.nanos();
            long own = ownOrigin(nanos);
            decide();
            if (isAgreed && time.choice().used() != own) {
                rejection.accept(trouble().map(ClockDisagreement::new));
                return;
            }
            time = TimeInUse.known(ClockRule.Choice.of(own, own, nanos), List.of(), nanos);
            isKnown = true;
            save();
            warn();
            rejection.accept(Optional.empty());
        });
    }

    private void save() {
        try {
            // A response or a confirmation can arrive after the file was closed.
            if (!scope.isOpen() || !file.isFree()) return;
            saved = memory();
            file.write(saved.encode(), lane, NodeClock::stop);
        } catch (IOException e) {
            stop(e);
        }
    }

    private ClockMemory memory() {
        var now = time;
        return new ClockMemory(now.choice().used(), now.choice().judged(), isKnown, now.observedAt(wall.nanos()));
    }

    private static void stop(IOException why) {
        throw new UncheckedIOException("cannot write the clock state", why);
    }

    /// Saves the time at which the data directory was last in use, and closes the clock's state file. Call once,
    /// from any thread.
    public void close() {
        lane.post(this::end);
    }

    private void end() {
        scope.close();
        try (file) {
            file.writeDurably(memory().encode());
        } catch (IOException e) {
            LOG.warn("cannot write the clock state, deletion by age may be slightly delayed why={}", e.toString());
        }
    }

    @Override
    public long nanos() {
        return wall.nanos();
    }

    @Override
    public long wallMillis() {
        long expected = time.millisAt(wall.nanos());
        long shown = wall.wallMillis();
        return ClockRule.isNear(shown, expected) ? shown : expected;
    }

    @Override
    public long ageMillis(long datedMillis) {
        long nanos = wall.nanos();
        var now = time;
        return now.observedAt(nanos).ageMillis(datedMillis, now.millisAt(nanos));
    }

    @Override
    public long zoneOffsetMillis() {
        return wall.zoneOffsetMillis();
    }
}
