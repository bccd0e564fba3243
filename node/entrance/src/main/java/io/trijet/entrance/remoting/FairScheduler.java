// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.remoting;

import io.netty.channel.SingleThreadEventLoop;
import io.trijet.environment.Clock;
import java.util.ArrayDeque;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/// Schedules the requests of an event loop's clients fairly, and limits their share of each pass. The same loop sends
/// the heartbeats, and members elect another leader if those stop.
///
/// In each pass clients get 5 ms, counted from the first request. Clients with further requests wait for the next pass,
/// where they share another 5 ms in slices of 0.5 ms each. New requests of other clients do not queue behind them. (Two
/// lists, new before old, as in fq_codel, RFC 8290.) Owned by the loop.
final class FairScheduler {
    static final long PASS_NANOS = 5_000_000;
    static final long TURN_NANOS = 500_000;

    private final Clock clock;
    private final Passes passes;
    private final Runnable whenPassEnds = this::passEnded;
    private final Runnable servesWaiting = this::serveWaiting;
    private final ArrayDeque<Client> waiting = new ArrayDeque<>();
    private boolean isCounting;
    private long passNanos;
    private @Nullable Client current;
    private long turnNanos;

    /// A client that waits for its turn.
    interface Client {
        /// Resumes handling the client's requests, for as long as `mayContinue` allows.
        void resume();
    }

    /// Executors tied to the event loop's iterations. `atEnd` runs a task at the end of the current iteration;
    /// `inNext` runs it in the next one, after the ready sockets have been handled.
    record Passes(Executor atEnd, Executor inNext) {
        static Passes of(SingleThreadEventLoop loop) {
            return new Passes(loop::executeAfterEventLoopIteration, loop);
        }
    }

    FairScheduler(Clock clock, Passes passes) {
        this.clock = clock;
        this.passes = passes;
    }

    /// Returns whether one more request of `client` may be handled now. If not, its `resume` is called later.
    boolean mayContinue(Client client) {
        long now = clock.nanos();
        if (!isCounting) count(now);
        if (!client.equals(current)) {
            current = client;
            turnNanos = now;
        }
        boolean isOver = now - passNanos > PASS_NANOS || (!waiting.isEmpty() && now - turnNanos > TURN_NANOS);
        if (isOver) waiting.add(client);
        return !isOver;
    }

    private void count(long now) {
        passNanos = now;
        if (isCounting) return;
        isCounting = true;
        passes.atEnd().execute(whenPassEnds);
    }

    private void passEnded() {
        isCounting = false;
        current = null;
        if (!waiting.isEmpty()) passes.inNext().execute(servesWaiting);
    }

    private void serveWaiting() {
        count(clock.nanos());
        // Serve each waiting client at most once; one that is not done queues again for the next pass.
        for (int left = waiting.size(); left > 0 && clock.nanos() - passNanos <= PASS_NANOS; left--) {
            current = null;
            waiting.remove().resume();
        }
    }
}
