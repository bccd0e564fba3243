// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.aged;

import io.trijet.api.remoting.RemotingClient;
import io.trijet.environment.Address;
import io.trijet.harness.cluster.PlainSend;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.ResponseCode;
import io.trijet.tools.exit.Failure;
import io.trijet.tools.wire.OwnCredentials;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.HdrHistogram.Recorder;

/// The measured producer: sends at a fixed rate, and retries a failed send through the next node. Thread-safe.
///
/// Latency runs from a send's scheduled time to its acknowledgement, so a pause counts for every send that it delays.
final class PacedProducer implements AutoCloseable {
    private static final long INTERVAL_NANOS = Duration.ofMillis(2).toNanos();
    private static final long RETRY_NANOS = Duration.ofMillis(10).toNanos();
    private static final Duration WARM_UP = Duration.ofMillis(300);
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final int CONNECTIONS = 32;
    private static final MemorySegment BODY = MemorySegment.ofArray(new byte[128]);

    private final List<Address> addresses;
    private final PlainSend send;
    private final Recorder nanos = new Recorder(3);
    private final List<Thread> senders = new ArrayList<>();
    private final long beganNanos = System.nanoTime();
    private volatile long endNanos = Long.MAX_VALUE;
    private volatile String lastError = "no response";

    record Latency(double medianMillis, double p99Millis, double longestMillis) {}

    /// The work beside which sends are measured.
    interface Activity {
        void run() throws Failure, IOException, InterruptedException;
    }

    private PacedProducer(List<Address> addresses, String brokerName) {
        this.addresses = addresses;
        this.send = new PlainSend(AgedTraffic.LIVE, brokerName, TIMEOUT);
    }

    /// Measures sends during an activity, and reports them with the elections and disk reads in that time.
    static Latency report(MeasuredBroker broker, AgedReport.Column column, String name, Activity activity)
            throws Failure, IOException, InterruptedException {
        long term = broker.term();
        long readBytes = broker.diskReadBytes();
        var latency = measure(broker, activity);
        column.addSends(name, latency, broker.term() - term, broker.diskReadBytes() - readBytes);
        return latency;
    }

    static Latency measure(MeasuredBroker broker, Activity activity) throws Failure, IOException, InterruptedException {
        try (var producer = new PacedProducer(broker.addresses(), broker.brokerName())) {
            producer.start();
            activity.run();
            return producer.finish();
        }
    }

    private void start() throws InterruptedException {
        for (int i = 0; i < CONNECTIONS; i++) {
            long firstNanos = beganNanos + i * INTERVAL_NANOS;
            senders.add(Thread.ofPlatform().daemon().name("producer-" + i).start(() -> sendFrom(firstNanos)));
        }
        Thread.sleep(WARM_UP);
        nanos.reset();
    }

    private void sendFrom(long firstNanos) {
        long dueNanos = firstNanos;
        for (int attempt = 0; dueNanos < endNanos; attempt++) {
            try (var client = OwnCredentials.connect(addresses.get(attempt % addresses.size()), TIMEOUT)) {
                for (; dueNanos < endNanos; dueNanos += CONNECTIONS * INTERVAL_NANOS) sendAt(dueNanos, client);
            } catch (IOException e) {
                lastError = String.valueOf(e.getMessage());
                LockSupport.parkNanos(RETRY_NANOS);
            }
        }
    }

    private void sendAt(long dueNanos, RemotingClient client) throws IOException {
        while (System.nanoTime() < dueNanos) LockSupport.parkNanos(dueNanos - System.nanoTime());
        var response = client.call(RequestCode.SEND_MESSAGE_V2, send.fields(), BODY);
        if (response.code() != ResponseCode.SUCCESS) throw new IOException(response.remark());
        nanos.recordValue(System.nanoTime() - dueNanos);
    }

    /// Waits for the acknowledgements of all sends that are due.
    private Latency finish() throws IOException, InterruptedException {
        endNanos = System.nanoTime();
        for (var sender : senders)
            if (!sender.join(TIMEOUT))
                throw new IOException("a send was not acknowledged in " + TIMEOUT.toSeconds() + " s: " + lastError);
        var all = nanos.getIntervalHistogram();
        return new Latency(
                all.getValueAtPercentile(50) / 1e6, all.getValueAtPercentile(99) / 1e6, all.getMaxValue() / 1e6);
    }

    @Override
    public void close() {
        endNanos = Long.MIN_VALUE;
    }
}
