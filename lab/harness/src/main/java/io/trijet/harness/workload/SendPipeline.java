// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.workload;

import io.trijet.environment.Address;
import io.trijet.harness.bench.SendTemplate;
import io.trijet.harness.evidence.Acknowledged;
import io.trijet.harness.evidence.MessageBody;
import io.trijet.harness.evidence.QueueName;
import io.trijet.harness.evidence.SentMessageId;
import io.trijet.harness.rounds.Polling;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.FrameCodec;
import io.trijet.protocol.Limits;
import io.trijet.protocol.MalformedFrameException;
import io.trijet.protocol.ResponseCode;
import io.trijet.tools.exit.Failure;
import io.trijet.tools.wire.ClusterAdmin;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.foreign.MemorySegment;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// The part of a `PipelinedLoad` for one queue: a thread that writes windows of pre-encoded sends to the queue's
/// leader, and returns those that were acknowledged. It never repeats a send. Other threads may only read its progress.
final class SendPipeline implements Callable<List<Acknowledged>> {
    private static final int BUFFER_BYTES = 1 << 16;
    private static final int SILENCE_MILLIS = 5_000;
    private static final Duration BETWEEN_BURSTS = Duration.ofSeconds(4);
    private static final Duration AFTER_FAILURE = Duration.ofMillis(250);
    private static final Duration POLL = Duration.ofMillis(50);

    /// How a pipeline sends.
    enum Phase {
        /// Each response triggers a new send, so the number of sends in flight stays constant.
        SUSTAINED,
        /// A whole window is sent at once, and the next one after a pause.
        BURSTS,
        STOPPED
    }

    private final ClusterAdmin admin;
    private final QueueName queue;
    private final int window;
    private final Supplier<Phase> phase;
    private final SendTemplate template;
    private final String run = SentMessageId.newRun();
    private final List<Acknowledged> acknowledged = new ArrayList<>();
    private final AtomicInteger inFlight = new AtomicInteger();
    /// Whether the pipeline has warmed up, so that the leader and its followers are all busy with its sends. This
    /// is assumed once a third of a window of sends has been acknowledged.
    private volatile boolean isFlowing;

    private volatile boolean wasLastAcknowledged;
    private volatile String lastError = "none";
    private int sentCount;

    SendPipeline(ClusterAdmin admin, QueueName queue, int window, Supplier<Phase> phase) {
        this.admin = admin;
        this.queue = queue;
        this.window = window;
        this.phase = phase;
        template = SendTemplate.of(
                queue.topic(), queue.broker(), queue.queue(), 1, new byte[MessageBody.MINIMUM_BYTES], Fields.NONE);
    }

    /// Returns whether the leader is acknowledging sends and at least three quarters of the window are in flight.
    boolean isSaturated() {
        return isFlowing && wasLastAcknowledged && inFlight.get() >= window * 3 / 4;
    }

    @Override
    public List<Acknowledged> call() throws InterruptedException, MalformedFrameException {
        while (phase.get() != Phase.STOPPED) {
            try {
                sendTo(leader());
            } catch (IOException | Failure e) {
                failed(e.toString());
                inFlight.set(0);
            }
            Polling.until(
                    wasLastAcknowledged ? BETWEEN_BURSTS : AFTER_FAILURE, POLL, () -> phase.get() == Phase.STOPPED);
        }
        return acknowledged;
    }

    private Address leader() throws Failure, IOException {
        return admin.route(queue.topic()).brokers().stream()
                .filter(broker -> broker.brokerName().equals(queue.broker()))
                .flatMap(broker -> Stream.ofNullable(broker.addresses().get(0L)))
                .map(Address::parse)
                .findFirst()
                .orElseThrow(() -> new IOException("no leader"));
    }

    private void sendTo(Address leader) throws IOException, MalformedFrameException {
        try (var socket = new Socket()) {
            socket.setTcpNoDelay(true);
            socket.setSoTimeout(SILENCE_MILLIS);
            socket.connect(new InetSocketAddress(InetAddress.getByName(leader.host()), leader.port()), SILENCE_MILLIS);
            var in = new DataInputStream(new BufferedInputStream(socket.getInputStream(), BUFFER_BYTES));
            fillWindow(socket.getOutputStream());
            while (inFlight.get() > 0) {
                record(readFrame(in));
                // Refilling an eighth at a time saves system calls on both sides.
                if (inFlight.get() <= window * 7 / 8 && wasLastAcknowledged && phase.get() == Phase.SUSTAINED)
                    fillWindow(socket.getOutputStream());
            }
        }
    }

    private void fillWindow(OutputStream out) throws IOException {
        var requests = new byte[(window - inFlight.get()) * template.bytes()];
        long now = System.currentTimeMillis();
        for (int at = 0; at < requests.length; at += template.bytes()) {
            int number = sentCount++;
            template.write(requests, at, number, run.hashCode(), number);
            template.stamp(requests, at, now);
            var body = MessageBody.of(id(number), MessageBody.MINIMUM_BYTES);
            System.arraycopy(body, 0, requests, at + template.bytes() - body.length, body.length);
        }
        out.write(requests);
        inFlight.set(window);
    }

    /// Returns the message id for the n-th send. Pipelined sends have no guaranteed order, so each gets its own
    /// sender number, which exempts it from the per-sender order check.
    private SentMessageId id(int number) {
        return new SentMessageId(run, number, 0);
    }

    private static Frame readFrame(DataInputStream in) throws IOException, MalformedFrameException {
        int length = in.readInt();
        var bytes = new byte[FrameCodec.frameBytes(length, Limits.DEFAULT)];
        ByteBuffer.wrap(bytes).putInt(length);
        in.readFully(bytes, Integer.BYTES, length);
        return FrameCodec.decode(MemorySegment.ofArray(bytes), Limits.DEFAULT);
    }

    private void record(Frame frame) {
        if (!frame.isResponse()) return;
        inFlight.decrementAndGet();
        if (frame.code() != ResponseCode.SUCCESS) {
            failed("code " + frame.code() + ": " + frame.remark());
            return;
        }
        long offset = Long.parseLong(String.valueOf(frame.fields().get("queueOffset")));
        acknowledged.add(new Acknowledged(id(frame.opaque()), queue, offset, "", 1));
        wasLastAcknowledged = true;
        isFlowing = acknowledged.size() >= window / 3;
    }

    private void failed(String why) {
        wasLastAcknowledged = false;
        lastError = why;
    }

    @Override
    public String toString() {
        return queue.broker() + " has " + inFlight + " in flight, last error: " + lastError;
    }
}
