// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.pop;

import io.trijet.broker.pull.DueAlarm;
import io.trijet.broker.pull.WaitingPulls;
import io.trijet.broker.pull.WaitingPulls.Waiting;
import io.trijet.environment.Connection;
import io.trijet.environment.MemoryAccount;
import io.trijet.environment.MemoryHolder;
import io.trijet.environment.Tunable;
import io.trijet.protocol.name.Names;
import io.trijet.shard.ShardContext;
import io.trijet.storage.index.QueueKey;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.Set;

/// The pops that have no response yet: those that wait for messages, for the next step of their search, or for
/// cold messages to be loaded.
///
/// Owned by the shard's lane. However many there are, one turn of the lane runs one step of one search and a few woken
/// pops. All kinds are bounded like waiting pulls, and end at their deadline or when their connection closes.
final class WaitingPops {
    /// The delay before rechecking messages that are due but could not be delivered.
    private static final long SHORTEST_PAUSE_MILLIS = 20;
    /// The maximum number of woken pops that start a search in one event loop iteration.
    private static final Tunable MAX_WOKEN = new Tunable("WaitingPops.MAX_WOKEN", 8, 1);

    private static final Tunable MAX_EXPIRED = new Tunable("WaitingPops.MAX_EXPIRED", 100, 1);
    /// The maximum number of pops that are rerouted to another leader in one event loop iteration.
    static final Tunable MAX_SENT_ON = new Tunable("WaitingPops.MAX_SENT_ON", 200, 1);
    /// The estimated heap size of a `Place` with its timer and its two entries in `byTopic`.
    private static final int PLACE_BYTES = 640;

    /// Serves the pops.
    interface Server {
        /// Starts a new search. Returns true if the pop was served, in which case the next waiting pop may find
        /// messages too.
        boolean serve(PendingPop pop);

        /// Runs the next step of a pop's search. `isStale` is true if messages may have arrived in queues that
        /// were already searched.
        void resume(PopSearch search, boolean isStale);

        /// Responds that no message was found before the deadline.
        void expire(PendingPop pop);

        /// Responds that the search has not ended before its deadline.
        void giveUp(PendingPop pop);
    }

    /// The wake-up state that the pops of one group and topic share.
    private static final class Place {
        /// A counter that is incremented whenever messages may have become available.
        private long wakeUps;

        private final DueAlarm visibleAgain;

        Place(DueAlarm visibleAgain) {
            this.visibleAgain = visibleAgain;
        }
    }

    private final ShardContext context;
    private final PopParts parts;
    private final Server server;
    private final WaitingPulls<PendingPop.Key, PendingPop> waiting;
    private final WaitingPulls<PendingPop.Key, PopSearch> searching;
    private final WaitingPulls<PendingPop.Key, PendingPop> loading;
    private final DueAlarm deadlines;
    /// Tracks the memory used by the entries of `places`, and by pops that wait to be rerouted.
    private final MemoryAccount memory;

    private final Map<PendingPop.Key, Place> places = new HashMap<>();
    /// The group-topic pairs whose pops are woken when a message arrives, by topic. Each pair is listed under its
    /// own topic and its group's retry topic.
    private final Map<String, Set<PendingPop.Key>> byTopic = new HashMap<>();
    private final Set<Connection> watched = new HashSet<>();
    private final Set<String> arrivedIn = new LinkedHashSet<>();
    /// The group-topic pairs whose waiting pops must be retried. Each maps to a sequence number that marks the time
    /// of the wake-up, so that pops parked later are not retried.
    private final SequencedMap<PendingPop.Key, Long> woken = new LinkedHashMap<>();
    /// The same for the pops that wait for a load.
    private final SequencedMap<PendingPop.Key, Long> loadingWoken = new LinkedHashMap<>();
    /// The group-topic pairs that have paused searches, in the order in which they will be resumed.
    private final SequencedSet<PendingPop.Key> turns = new LinkedHashSet<>();
    private boolean isWakeUpDue;
    private boolean isStepDue;
    private boolean isRetryDue;

    WaitingPops(ShardContext context, PopParts parts, Server server) {
        this.context = context;
        this.parts = parts;
        this.server = server;
        var bounds = WaitingPulls.Limits.of(context.config().limits());
        waiting = new WaitingPulls<>(bounds, context.memory());
        searching = new WaitingPulls<>(bounds, context.memory());
        loading = new WaitingPulls<>(bounds, context.memory());
        memory = context.account(MemoryHolder.WAITING_POLLS);
        deadlines = new DueAlarm(context, this::expire);
    }

    /// Parks the pop until messages arrive or its deadline passes. Returns the reason for a rejection if too many
    /// pops are waiting.
    Optional<String> await(PendingPop pop) {
        var connection = pop.exchange().connection();
        var rejection = waiting.park(new Waiting<>(pop.key(), connection, pop.deadlineNanos(), pop.roughBytes(), pop));
        if (rejection.isPresent()) return rejection;
        enter(pop, pop.deadlineNanos());
        dueTimesChanged(pop.key());
        return Optional.empty();
    }

    /// Pauses a search to let other tasks run, and schedules its next step. Returns the reason for a rejection if
    /// too many searches are paused.
    Optional<String> pause(PopSearch search) {
        var pop = search.pop();
        var place = places.get(pop.key());
        search.paused(place == null ? 0 : place.wakeUps);
        var connection = pop.exchange().connection();
        var rejection = searching.park(
                new Waiting<>(pop.key(), connection, pop.searchDeadlineNanos(), pop.roughBytes(), search));
        if (rejection.isPresent()) return rejection;
        enter(pop, pop.searchDeadlineNanos());
        turns.add(pop.key());
        scheduleStep();
        return Optional.empty();
    }

    /// Parks the pop until a load completes or other messages become available. Returns the reason for a rejection
    /// if too many pops are waiting.
    Optional<String> awaitLoad(PendingPop pop) {
        var connection = pop.exchange().connection();
        var rejection =
                loading.park(new Waiting<>(pop.key(), connection, pop.searchDeadlineNanos(), pop.roughBytes(), pop));
        if (rejection.isEmpty()) enter(pop, pop.searchDeadlineNanos());
        return rejection;
    }

    boolean hasSearches() {
        return searching.count() > 0;
    }

    private void enter(PendingPop pop, long deadlineNanos) {
        var key = pop.key();
        if (!places.containsKey(key)) {
            memory.reserve(PLACE_BYTES);
            places.put(key, new Place(new DueAlarm(context, () -> onDue(key))));
            for (var topic : topicsOf(key))
                byTopic.computeIfAbsent(topic, _ -> new LinkedHashSet<>()).add(key);
        }
        var connection = pop.exchange().connection();
        if (watched.add(connection)) connection.onClosed(context.lane(), () -> forget(connection));
        deadlines.atNanos(deadlineNanos);
    }

    private void leaveIfEmpty(PendingPop.Key key) {
        if (waiting.anyAt(key) || searching.anyAt(key) || loading.anyAt(key)) return;
        var place = places.remove(key);
        if (place == null) return;
        place.visibleAgain.cancel();
        memory.release(PLACE_BYTES);
        for (var topic : topicsOf(key))
            byTopic.computeIfPresent(topic, (_, keys) -> keys.remove(key) && keys.isEmpty() ? null : keys);
    }

    private static List<String> topicsOf(PendingPop.Key key) {
        return List.of(key.topic(), Names.retryTopic(key.group()));
    }

    /// Reroutes all pops, because the node that serves them may have changed.
    void reroute() {
        var all = new ArrayDeque<>(takeAll());
        for (var pop : all) memory.reserve(pop.roughBytes());
        reroute(all);
    }

    private void reroute(ArrayDeque<PendingPop> pops) {
        for (int left = context.tuned(MAX_SENT_ON); left > 0 && !pops.isEmpty(); left--) {
            var pop = pops.remove();
            memory.release(pop.roughBytes());
            var exchange = pop.exchange();
            // Recheck access, because the leader treats a rerouted pop as freshly authorized.
            parts.access()
                    .revoked(pop.access(), exchange.request())
                    .ifPresentOrElse(exchange::answer, exchange::reroute);
        }
        if (!pops.isEmpty()) context.lane().yieldThen(() -> reroute(pops));
    }

    private List<PendingPop> takeAll() {
        var all = new ArrayList<PendingPop>();
        for (var parked : List.of(waiting, loading))
            for (var key : parked.places())
                for (var each : parked.takeAt(key, parked.mark(), Integer.MAX_VALUE)) all.add(each.pull());
        for (var key : searching.places())
            for (var each : searching.takeAt(key, searching.mark(), Integer.MAX_VALUE))
                all.add(each.pull().pop());
        for (var pop : all) leaveIfEmpty(pop.key());
        return all;
    }

    private void forget(Connection connection) {
        watched.remove(connection);
        for (var parked : List.of(waiting, loading))
            for (var each : parked.takeOf(connection)) {
                each.pull().exchange().request().drop();
                leaveIfEmpty(each.place());
            }
        for (var each : searching.takeOf(connection)) {
            each.pull().pop().exchange().request().drop();
            abandoned(each.place());
        }
    }

    private void expire() {
        long now = context.clock().nanos();
        for (var each : waiting.takeDue(now, context.tuned(MAX_EXPIRED))) {
            server.expire(each.pull());
            leaveIfEmpty(each.place());
        }
        for (var each : searching.takeDue(now, context.tuned(MAX_EXPIRED))) {
            server.giveUp(each.pull().pop());
            abandoned(each.place());
        }
        for (var each : loading.takeDue(now, context.tuned(MAX_EXPIRED))) {
            server.giveUp(each.pull());
            leaveIfEmpty(each.place());
        }
        loading.nextDeadlineNanos().ifPresent(deadlines::atNanos);
        waiting.nextDeadlineNanos().ifPresent(deadlines::atNanos);
        searching.nextDeadlineNanos().ifPresent(deadlines::atNanos);
    }

    /// Called when a pop times out or disconnects in the middle of its search. Wakes a waiting pop to continue the
    /// search.
    private void abandoned(PendingPop.Key key) {
        wakeWaiting(key);
        leaveIfEmpty(key);
    }

    // ---- Steps of searches

    private void scheduleStep() {
        if (isStepDue || turns.isEmpty()) return;
        isStepDue = true;
        context.lane().yieldThen(this::step);
    }

    private void step() {
        isStepDue = false;
        var key = turns.removeFirst();
        var place = places.get(key);
        for (var each : searching.takeAt(key, searching.mark(), 1))
            server.resume(each.pull(), place == null || each.pull().hasMissed(place.wakeUps));
        if (searching.anyAt(key)) turns.add(key);
        leaveIfEmpty(key);
        scheduleStep();
    }

    // ---- Waking

    /// Called for each new message. Records its topic, whose pops are woken at the end of the event loop iteration.
    void arrived(QueueKey queue) {
        if (!byTopic.containsKey(queue.topic())) return;
        arrivedIn.add(queue.topic());
        scheduleWakeUp();
    }

    /// Wakes the pops of a group and topic, because messages may have become available.
    void wake(PendingPop.Key key) {
        var place = places.get(key);
        if (place == null) return;
        place.wakeUps++;
        wakeWaiting(key);
    }

    /// Wakes the waiting pops to take messages that another pop has left. Unlike `wake`, this does not signal new
    /// messages, so searches in progress need not be repeated.
    void wakeWaiting(PendingPop.Key key) {
        if (loading.anyAt(key)) {
            loadingWoken.put(key, loading.mark());
            scheduleRetry();
        }
        if (!waiting.anyAt(key)) return;
        woken.put(key, waiting.mark());
        scheduleWakeUp();
    }

    private void scheduleRetry() {
        if (isRetryDue || loadingWoken.isEmpty()) return;
        isRetryDue = true;
        context.lane().yieldThen(this::retryLoading);
    }

    /// Serves one woken pop that has waited for a load. Each of them needs its own search, to respond to a short
    /// poll or to repeat an ordered pop. But if one finds only cold messages in the whole topic, the rest wait for
    /// that load.
    private void retryLoading() {
        isRetryDue = false;
        var next = loadingWoken.pollFirstEntry();
        for (var each : loading.takeAt(next.getKey(), next.getValue(), 1)) {
            long mark = loading.mark();
            server.serve(each.pull());
            boolean isTopicCold =
                    loading.mark() != mark && each.pull().request().queueId() < 0;
            if (!isTopicCold) loadingWoken.putIfAbsent(next.getKey(), next.getValue());
        }
        leaveIfEmpty(next.getKey());
        scheduleRetry();
    }

    private void scheduleWakeUp() {
        if (isWakeUpDue) return;
        isWakeUpDue = true;
        context.lane().defer(this::serveWoken);
    }

    /// Serves the woken pops of each group and topic in order. Stops at the first pop that finds nothing in the
    /// whole topic, because later ones would find nothing either.
    private void serveWoken() {
        for (var topic : arrivedIn) byTopic.getOrDefault(topic, Set.of()).forEach(this::wake);
        arrivedIn.clear();
        for (int left = context.tuned(MAX_WOKEN); left > 0 && !woken.isEmpty(); left--) {
            var next = woken.firstEntry();
            var waiter = waiting.takeAt(next.getKey(), next.getValue(), 1);
            boolean mayContinue = !waiter.isEmpty()
                    && (server.serve(waiter.getFirst().pull())
                            || waiter.getFirst().pull().request().queueId() >= 0);
            if (!mayContinue) woken.remove(next.getKey(), next.getValue());
            leaveIfEmpty(next.getKey());
        }
        isWakeUpDue = !woken.isEmpty() || !arrivedIn.isEmpty();
        if (isWakeUpDue) context.lane().yieldThen(this::serveWoken);
    }

    /// Schedules a wake-up for the next time at which one of the group's popped messages in the topic becomes
    /// visible again.
    void dueTimesChanged(PendingPop.Key key) {
        if (!places.containsKey(key)) return;
        long dueMillis = Long.MAX_VALUE;
        var first = new QueueKey(key.topic(), 0);
        var end = new QueueKey(key.topic(), Integer.MAX_VALUE);
        for (var given : parts.machine()
                .state()
                .deliveriesOf(key.group())
                .subMap(first, end)
                .values()) dueMillis = Math.min(dueMillis, given.nextDueMillis().orElse(Long.MAX_VALUE));
        if (dueMillis != Long.MAX_VALUE) visibleAt(key, dueMillis);
    }

    /// Schedules a wake-up of the waiting pops for `dueMillis`, when popped messages become visible again.
    void visibleAt(PendingPop.Key key, long dueMillis) {
        var place = places.get(key);
        if (place == null) return;
        long leftMillis = dueMillis - parts.timers().clock().wallMillis();
        long pauseMillis = Math.clamp(leftMillis, SHORTEST_PAUSE_MILLIS, PopRules.MAX_INVISIBLE_MILLIS);
        place.visibleAgain.atNanos(
                context.clock().nanos() + Duration.ofMillis(pauseMillis).toNanos());
    }

    private void onDue(PendingPop.Key key) {
        wake(key);
        dueTimesChanged(key);
    }
}
