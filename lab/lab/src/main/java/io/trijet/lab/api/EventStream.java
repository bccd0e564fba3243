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

    /// The limits of the event stream. `listeners` is the maximum number of connected clients, and `waiting` is the
    /// size of each client's event queue. `beat` is the heartbeat interval, and `stuck` is the write timeout.
    public record Limits(int listeners, int waiting, Duration beat, Duration stuck) {
        public static Limits standard() {
            return new Limits(64, 256, Duration.ofSeconds(5), Duration.ofSeconds(10));
        }
    }

    /// An encoded event. `id` is empty for an event that a listener cannot resume from.
    private record Encoded(String event, String id, String data) {}

    /// One connection and its outgoing queue: the latest state, and a bounded number of other events. Any thread
    /// may enqueue without blocking; the listener's own thread dequeues. `writingSinceNanos` is empty unless a
    /// write is in progress.
    private static final class Listener {
        private final Thread thread = Thread.currentThread();
        private final BlockingQueue<Encoded> waiting;
        private final AtomicReference<Optional<Encoded>> state = new AtomicReference<>(Optional.empty());
        /// The semaphore that counts the items waiting to be written: the queued events and any pending state
        /// update.
        private final Semaphore available = new Semaphore(0);
        volatile OptionalLong writingSinceNanos = OptionalLong.empty();

        Listener(int limit) {
            waiting = new ArrayBlockingQueue<>(limit);
        }

        /// Queues the state, replacing any state that has not been written yet.
        void putState(Encoded encoded) {
            if (state.getAndSet(Optional.of(encoded)).isEmpty()) available.release();
        }

        /// Queues an event. Returns false, without queuing it, if the queue is full.
        boolean put(Encoded encoded) {
            if (!waiting.offer(encoded)) return false;
            available.release();
            return true;
        }

        /// Removes and returns the next item to write; events come before the state. Returns empty on timeout.
        Optional<Encoded> take(Duration timeout) throws InterruptedException {
            if (!available.tryAcquire(timeout.toNanos(), TimeUnit.NANOSECONDS)) return Optional.empty();
            var next = waiting.poll();
            return next == null ? state.getAndSet(Optional.empty()) : Optional.of(next);
        }

        /// Disconnects the listener by interrupting its virtual thread, which closes the socket if a write is
        /// blocked.
        void disconnect(String why) {
            LOG.info("listener disconnected reason=\"{}\"", why);
            thread.interrupt();
        }
    }

    public EventStream(Limits limits) {
        this.limits = limits;
    }

    /// Publishes a new state, and disconnects listeners whose write has timed out.
    public void publish(State state) {
        latest = Optional.of(state);
        if (listeners.isEmpty()) return;
        var encoded = encode(state);
        long now = System.nanoTime();
        for (var listener : listeners) {
            var since = listener.writingSinceNanos;
            if (since.isPresent() && now - since.getAsLong() > limits.stuck().toNanos()) {
                listener.disconnect("takes nothing");
            } else {
                listener.putState(encoded);
            }
        }
    }

    public void publish(ClusterEvent happening) {
        if (!listeners.isEmpty()) toAll(encode(happening));
    }

    /// Publishes an event without an id. It is delivered once, to the current listeners only.
    public void publish(String event, Object page) {
        if (!listeners.isEmpty()) toAll(new Encoded(event, "", AnswerJson.text(page)));
    }

    private void toAll(Encoded encoded) {
        for (var listener : listeners) {
            if (!listener.put(encoded)) listener.disconnect("too slow");
        }
    }

    private static Encoded encode(State state) {
        return new Encoded("state", "", AnswerJson.text(state));
    }

    private static Encoded encode(ClusterEvent happening) {
        return new Encoded("happening", Long.toString(happening.id()), AnswerJson.text(happening));
    }

    /// Returns the number of connected listeners.
    public int listenerCount() {
        return listeners.size();
    }

    /// Returns a reply that streams events until the connection ends. Throws `LabProblem` if the listener cannot be
    /// accepted.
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

    /// A listener and the sink that its events are written to.
    private record Line(Listener listener, SseSink sink) {
        void write(Encoded encoded) {
            var event = SseEvent.builder().name(encoded.event()).data(encoded.data());
            if (!encoded.id().isEmpty()) event.id(encoded.id());
            emit(event.build());
        }

        /// Writes the first message to a new listener. It carries an id, so the listener can resume even if no
        /// event has occurred yet.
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

    /// Sends the current state to a client that has just connected, and replays the events that it missed if it is
    /// resuming. Returns the id up to which events were replayed, or 0 for a new client. The caller uses the id to
    /// skip events that were also queued in the meantime.
    private long begin(Line line, EventLog eventLog, OptionalLong after) {
        if (after.isEmpty()) {
            line.writeFirst(latest, eventLog.after(Long.MAX_VALUE).newestId());
            return 0;
        }
        latest.ifPresent(state -> line.write(encode(state)));
        var missed = eventLog.after(after.getAsLong());
        if (!missed.isWhole())
            line.write(new Encoded("reset", "", AnswerJson.text(Map.of("oldestId", missed.oldestId()))));
        for (var happening : missed.happenings()) line.write(encode(happening));
        return missed.newestId();
    }

    private void pump(Line line, long last) throws InterruptedException {
        long beatNanos = System.nanoTime();
        while (true) {
            var left = limits.beat().minusNanos(System.nanoTime() - beatNanos);
            var encoded = left.isPositive() ? line.listener().take(left) : Optional.<Encoded>empty();
            if (encoded.isPresent()) {
                boolean isKnown = !encoded.get().id().isEmpty()
                        && Long.parseLong(encoded.get().id()) <= last;
                if (!isKnown) line.write(encoded.get());
            } else {
                line.beat();
                beatNanos = System.nanoTime();
            }
        }
    }

    /// Disconnects all listeners and rejects new ones.
    @Override
    public synchronized void close() {
        isClosed = true;
        for (var listener : listeners) listener.disconnect("the lab is shutting down");
    }
}
