// SPDX-License-Identifier: Apache-2.0
package io.trijet.lab.api;

import io.helidon.http.HeaderName;
import io.helidon.http.HeaderNames;
import io.helidon.http.sse.SseEvent;
import io.helidon.webserver.http.ServerRequest;
import io.helidon.webserver.sse.SseSink;
import io.trijet.api.answer.AnswerJson;
import io.trijet.lab.http.LabProblem;
import io.trijet.lab.http.Reply;
import io.trijet.lab.watch.ClusterEvent;
import io.trijet.lab.watch.EventLog;
import io.trijet.lab.watch.State;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Server-sent events: the state twice a second, numbered cluster events, and changes of operations.
///
/// Each listener is served by the thread of its request, and publishers never block on it. A listener whose backlog
/// grows too large, or whose connection stalls for too long, is disconnected and may reconnect with the id of the last
/// event it received.
public final class EventStream implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(EventStream.class);
    private static final HeaderName LAST_EVENT_ID = HeaderNames.create("Last-Event-ID");

    private final Limits limits;
    private final Set<Listener> listeners = ConcurrentHashMap.newKeySet();
    private volatile Optional<State> latest = Optional.empty();
    private boolean isClosed;

    /// Limits for listeners. `listeners`: how many at once. `waiting`: events that may wait for one,
    /// besides the newest state. `beat`: how often a comment is sent. `stuck`: how long one write may take.
    public record Limits(int listeners, int waiting, Duration beat, Duration stuck) {
        public static Limits standard() {
            return new Limits(64, 256, Duration.ofSeconds(5), Duration.ofSeconds(10));
        }
    }

    /// One event, ready to be written; `id` is empty where there is nothing to resume.
    private record Encoded(String event, String id, String data) {}

    /// One connection, and what waits to be written to it: one state, the newest, and a bounded number of
    /// everything else. Any thread puts in and never waits; the listener's own thread takes out.
    /// `writingSinceNanos` is empty while nothing is written.
    private static final class Listener {
        private final Thread thread = Thread.currentThread();
        private final BlockingQueue<Encoded> waiting;
        private final AtomicReference<Optional<Encoded>> state = new AtomicReference<>(Optional.empty());
        /// As many as wait, the state among them.
        private final Semaphore available = new Semaphore(0);
        volatile OptionalLong writingSinceNanos = OptionalLong.empty();

        Listener(int limit) {
            waiting = new ArrayBlockingQueue<>(limit);
        }

        /// Takes the place of one that is not written yet.
        void putState(Encoded reported) {
            if (state.getAndSet(Optional.of(reported)).isEmpty()) available.release();
        }

        /// False if as many wait as may: this one is not put in.
        boolean put(Encoded reported) {
            if (!waiting.offer(reported)) return false;
            available.release();
            return true;
        }

        /// The next, what happened before how it stands; empty if nothing came within `patience`.
        Optional<Encoded> take(Duration patience) throws InterruptedException {
            if (!available.tryAcquire(patience.toNanos(), TimeUnit.NANOSECONDS)) return Optional.empty();
            var next = waiting.poll();
            return next == null ? state.getAndSet(Optional.empty()) : Optional.of(next);
        }

        /// Interrupted, a virtual thread that writes to a socket closes it.
        void disconnect(String why) {
            LOG.info("listener disconnected reason=\"{}\"", why);
            thread.interrupt();
        }
    }

    public EventStream(Limits limits) {
        this.limits = limits;
    }

    /// A new picture. Also the moment at which stuck listeners are noticed.
    public void publish(State state) {
        latest = Optional.of(state);
        if (listeners.isEmpty()) return;
        var reported = reported(state);
        long now = System.nanoTime();
        for (var listener : listeners) {
            var since = listener.writingSinceNanos;
            if (since.isPresent() && now - since.getAsLong() > limits.stuck().toNanos()) {
                listener.disconnect("takes nothing");
            } else {
                listener.putState(reported);
            }
        }
    }

    public void publish(ClusterEvent happening) {
        if (!listeners.isEmpty()) toAll(reported(happening));
    }

    /// Publishes an event without an id. It is delivered once, to the current listeners only.
    public void publish(String event, Object page) {
        if (!listeners.isEmpty()) toAll(new Encoded(event, "", AnswerJson.text(page)));
    }

    private void toAll(Encoded reported) {
        for (var listener : listeners) {
            if (!listener.put(reported)) listener.disconnect("too slow");
        }
    }

    private static Encoded reported(State state) {
        return new Encoded("state", "", AnswerJson.text(state));
    }

    private static Encoded reported(ClusterEvent happening) {
        return new Encoded("happening", Long.toString(happening.id()), AnswerJson.text(happening));
    }

    /// How many listen now.
    public int listenerCount() {
        return listeners.size();
    }

    /// Writes events until the caller goes or is disconnected. A `LabProblem` if it cannot be served at all.
    Reply serve(ServerRequest request, EventLog eventLog) {
        var after = resumesAfter(request);
        return response -> {
            var listener = admit();
            try (var sink = response.sink(SseSink.TYPE)) {
                var line = new Line(listener, sink);
                pump(line, begin(line, eventLog, after));
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            } catch (UncheckedIOException e) {
                LOG.debug("listener went reason={}", e.getMessage());
            } finally {
                listeners.remove(listener);
            }
        };
    }

    private synchronized Listener admit() {
        if (isClosed) throw new LabProblem(503, "the lab is shutting down", "start it again");
        if (listeners.size() >= limits.listeners()) {
            throw new LabProblem(
                    503,
                    limits.listeners() + " listeners have the event stream open, which is the limit",
                    "close a browser tab, or poll /v1/state and /v1/history?since=ID instead");
        }
        var listener = new Listener(limits.waiting());
        listeners.add(listener);
        return listener;
    }

    private static OptionalLong resumesAfter(ServerRequest request) {
        var given = request.headers()
                .first(LAST_EVENT_ID)
                .or(() -> request.query().first("since").asOptional());
        if (given.isEmpty()) return OptionalLong.empty();
        try {
            return OptionalLong.of(Long.parseLong(given.get()));
        } catch (NumberFormatException e) {
            throw new LabProblem(
                    400, "'" + given.get() + "' is not a valid event id", "omit Last-Event-ID to start from now", e);
        }
    }

    /// A listener and where it is written to.
    private record Line(Listener listener, SseSink sink) {
        void write(Encoded reported) {
            var event = SseEvent.builder().name(reported.event()).data(reported.data());
            if (!reported.id().isEmpty()) event.id(reported.id());
            emit(event.build());
        }

        /// The first message to a new listener. It carries an id, so the listener can resume even if no event
        /// has occurred yet.
        void writeFirst(Optional<State> state, long newestId) {
            var id = Long.toString(newestId);
            if (state.isPresent()) write(new Encoded("state", id, AnswerJson.text(state.get())));
            else emit(SseEvent.builder().comment("beat").id(id).build());
        }

        void beat() {
            emit(SseEvent.builder().comment("beat").build());
        }

        private void emit(SseEvent event) {
            listener.writingSinceNanos = OptionalLong.of(System.nanoTime());
            sink.emit(event);
            listener.writingSinceNanos = OptionalLong.empty();
        }
    }

    /// Sends the current state, then the missed events. The listener is already registered, so concurrent events
    /// wait in its queue and may also be among those read here. Returns the id of the last event sent.
    private long begin(Line line, EventLog eventLog, OptionalLong after) {
        if (after.isEmpty()) {
            line.writeFirst(latest, eventLog.after(Long.MAX_VALUE).newestId());
            return 0;
        }
        latest.ifPresent(state -> line.write(reported(state)));
        var missed = eventLog.after(after.getAsLong());
        if (!missed.isWhole())
            line.write(new Encoded("reset", "", AnswerJson.text(Map.of("oldestId", missed.oldestId()))));
        for (var happening : missed.happenings()) line.write(reported(happening));
        return missed.newestId();
    }

    private void pump(Line line, long last) throws InterruptedException {
        long beatNanos = System.nanoTime();
        while (true) {
            var left = limits.beat().minusNanos(System.nanoTime() - beatNanos);
            var reported = left.isPositive() ? line.listener().take(left) : Optional.<Encoded>empty();
            if (reported.isPresent()) {
                boolean isKnown = !reported.get().id().isEmpty()
                        && Long.parseLong(reported.get().id()) <= last;
                if (!isKnown) line.write(reported.get());
            } else {
                line.beat();
                beatNanos = System.nanoTime();
            }
        }
    }

    /// Disconnects all; nobody is served any more.
    @Override
    public synchronized void close() {
        isClosed = true;
        for (var listener : listeners) listener.disconnect("the lab is shutting down");
    }
}
