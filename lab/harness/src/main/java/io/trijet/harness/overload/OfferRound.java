// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.overload;

import io.trijet.harness.bench.Quietly;
import io.trijet.harness.rounds.Polling;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/// Runs one load step (`Offer`), with one thread for each channel. Overdue sends are counted rather than queued, so a
/// backlog takes no memory. Times are relative to the start of the step. Thread-safe.
final class OfferRound {
    /// The limit on the official producers' sends in flight. It matches the remoting producer's own limit; the
    /// version 5 producer has none.
    private static final int MAX_OFFICIAL_IN_FLIGHT = 65_535;
    private static final int MAX_OFFICIAL_BYTES = 256 << 20;
    /// The shortest sleep of a sender. Sends that become due within this time share a wake-up and a write.
    private static final long TICK_NANOS = 1_000_000;
    /// How long to wait for the sends in flight after the load step ends. RocketMQ's gRPC producer makes three
    /// attempts of 3 s.
    private static final Duration DRAINS_WITHIN = Duration.ofSeconds(10);
    private static final Duration PAUSE = Duration.ofMillis(100);

    private final GeneratorPlan plan;
    private final Offer offer;
    private final SendLedger ledger;
    /// For each channel, the permits that limit its sends in flight.
    private final List<Semaphore> permitsByChannel;
    private final long backlogNanos;
    private final Queue<SendChannel> channels = new ConcurrentLinkedQueue<>();
    private final List<SendChannel.Source> sources;
    private final long originNanos = System.nanoTime();
    private final long originMillis = System.currentTimeMillis();

    OfferRound(GeneratorPlan plan, Offer offer, List<SendChannel.Source> sources) {
        this.plan = plan;
        this.offer = offer;
        this.sources = List.copyOf(sources);
        this.ledger = new SendLedger(offer);
        this.permitsByChannel = sources.stream()
                .map(_ -> new Semaphore(Math.max(1, maxInFlight(plan, offer) / sources.size())))
                .toList();
        this.backlogNanos =
                plan.kind().isLean() ? TimeUnit.MILLISECONDS.toNanos(plan.backlogMillis()) : SendLedger.TIMEOUT_NANOS;
    }

    private static int maxInFlight(GeneratorPlan plan, Offer offer) {
        if (offer.isClosedLoop()) return plan.window();
        if (plan.kind().isLean()) return Offer.MAX_SENDS;
        return Math.min(MAX_OFFICIAL_IN_FLIGHT, MAX_OFFICIAL_BYTES / plan.bodyBytes());
    }

    Offer offer() {
        return offer;
    }

    long nowNanos() {
        return System.nanoTime() - originNanos;
    }

    long epochMillis(long nanos) {
        return originMillis + TimeUnit.NANOSECONDS.toMillis(nanos);
    }

    /// Starts the senders, and waits until the load step's duration has elapsed. Sends may still be in flight
    /// afterwards.
    void run() throws InterruptedException {
        for (int i = 0; i < sources.size(); i++)
            Thread.ofPlatform().name("offer-" + i).daemon().start(new Sender(i));
        Thread.sleep(Duration.ofNanos(offer.nanos() - nowNanos()));
    }

    void ended(int number, SendEnd end, long startNanos) {
        ledger.ended(number, end, startNanos, nowNanos());
        permitsByChannel.get(number % permitsByChannel.size()).release();
    }

    /// Records a connection failure. The sends in flight on that connection will count as timed out.
    void connectionFailed(Exception cause) {
        ledger.failed("connection failed: " + SendEnd.of(cause).describe());
    }

    /// Waits for the sends in flight, and closes the channels.
    SendLedger finish() throws InterruptedException {
        Polling.until(DRAINS_WITHIN.minusNanos(nowNanos() - offer.nanos()), PAUSE, ledger::isDrained);
        ledger.close();
        channels.forEach(Quietly::close);
        return ledger;
    }

    /// The sending thread of one channel. With n channels, each sends every n-th message.
    private final class Sender implements Runnable {
        private final SendChannel.Source source;
        private final Semaphore permits;
        private int next;

        Sender(int index) {
            this.source = sources.get(index);
            this.permits = permitsByChannel.get(index);
            this.next = index;
        }

        @Override
        public void run() {
            try {
                while (hasMore()) connectAndSend();
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
        }

        private boolean hasMore() {
            return next < offer.count() && nowNanos() < offer.nanos();
        }

        private void connectAndSend() throws InterruptedException {
            try {
                var channel = source.open(OfferRound.this);
                channels.add(channel);
                while (hasMore()) sendOrWait(channel);
                channel.flush();
            } catch (IOException e) {
                connectionFailed(e);
                Thread.sleep(PAUSE);
            }
        }

        private void sendOrWait(SendChannel channel) throws IOException, InterruptedException {
            long now = nowNanos();
            long due = offer.isClosedLoop() ? now : offer.dueNanos(next);
            if (due > now) {
                channel.flush();
                LockSupport.parkNanos(Math.max(TICK_NANOS, due - now));
            } else if (now - due > backlogNanos) {
                next += sources.size();
            } else if (permits.tryAcquire()) {
                int number = next;
                next += sources.size();
                ledger.offered(number);
                // An official client's timeout starts with the call.
                channel.send(number, plan.kind().isLean() ? due : now);
            } else {
                channel.flush();
                if (permits.tryAcquire(PAUSE.toMillis(), TimeUnit.MILLISECONDS)) permits.release();
            }
        }
    }
}
