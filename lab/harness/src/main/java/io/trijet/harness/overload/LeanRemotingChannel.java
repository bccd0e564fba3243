// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.overload;

import io.trijet.environment.Address;
import io.trijet.harness.bench.SendTemplate;
import io.trijet.protocol.Fields;
import io.trijet.protocol.FrameCodec;
import io.trijet.protocol.Limits;
import io.trijet.protocol.MalformedFrameException;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;

/// A remoting connection that writes pre-encoded sends without waiting for responses. A send's number is its opaque,
/// and its born timestamp is the time at which it was due.
final class LeanRemotingChannel implements SendChannel {
    private final OfferRound round;
    private final LeanSocket link;
    private final boolean isOneWay;
    /// The pre-encoded requests, one per queue, all of the same length.
    private final List<SendTemplate> templates;
    /// The start times of the sends in flight, by sequence number. Used only for closed-loop load, which limits the
    /// sends in flight. For fixed-rate load, the start time is computed from the sequence number.
    private final Map<Integer, Long> startNanosByNumber = new ConcurrentHashMap<>();
    /// The buffer for the current request. Owned by the sending thread, as is `sentCount`.
    private final byte[] request;
    private int sentCount;

    private LeanRemotingChannel(OfferRound round, LeanSocket link, List<SendTemplate> templates, boolean isOneWay) {
        this.isOneWay = isOneWay;
        this.round = round;
        this.link = link;
        this.templates = templates;
        this.request = new byte[templates.getFirst().bytes()];
    }

    static SendChannel.Source to(String brokerName, Address leader, GeneratorPlan plan) {
        var body = NumberedBody.blank(plan.bodyBytes());
        var templates = IntStream.range(0, GeneratorPlan.QUEUES)
                .mapToObj(queue -> SendTemplate.of(GeneratorPlan.TOPIC, brokerName, queue, 1, body, Fields.NONE))
                .toList();
        return round -> {
            // A closed loop needs responses.
            boolean isOneWay = plan.kind().isOneWay() && !round.offer().isClosedLoop();
            var channel = new LeanRemotingChannel(round, LeanSocket.connect(leader), templates, isOneWay);
            channel.link.startReading(round, channel::readFrame);
            return channel;
        };
    }

    @Override
    public void send(int number, long startNanos) throws IOException {
        if (round.offer().isClosedLoop()) startNanosByNumber.put(number, startNanos);
        var template = templates.get(sentCount++ % templates.size());
        template.write(request, 0, number, round.offer().id(), number);
        template.stamp(request, 0, round.epochMillis(startNanos));
        if (isOneWay) SendTemplate.makeOneWay(request);
        link.out().write(NumberedBody.mark(request, round.offer().id(), number));
        if (isOneWay) round.ended(number, SendEnd.ONE_WAY, startNanos);
    }

    private void readFrame() throws IOException {
        try {
            int length = link.in().readInt();
            var bytes = new byte[FrameCodec.frameBytes(length, Limits.DEFAULT)];
            ByteBuffer.wrap(bytes).putInt(length);
            link.in().readFully(bytes, Integer.BYTES, length);
            var frame = FrameCodec.decode(MemorySegment.ofArray(bytes), Limits.DEFAULT);
            if (frame.isResponse())
                round.ended(frame.opaque(), SendEnd.ofCode(frame.code()), takeStartNanos(frame.opaque()));
        } catch (MalformedFrameException e) {
            throw new IOException(e);
        }
    }

    private long takeStartNanos(int number) throws IOException {
        if (!round.offer().isClosedLoop()) return round.offer().dueNanos(number);
        var start = startNanosByNumber.remove(number);
        if (start == null) throw new IOException("response to a request that was not sent: opaque " + number);
        return start;
    }

    @Override
    public void flush() throws IOException {
        link.out().flush();
    }

    @Override
    public void close() throws IOException {
        link.socket().close();
    }
}
