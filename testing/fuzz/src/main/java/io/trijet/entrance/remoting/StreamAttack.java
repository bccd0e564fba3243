// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.remoting;

import io.netty.buffer.Unpooled;
import io.netty.channel.EventLoop;
import io.netty.channel.embedded.EmbeddedChannel;
import io.trijet.config.RemotingLimits;
import io.trijet.dispatch.overload.InFlightLimit;
import io.trijet.environment.Clock;
import io.trijet.environment.MemoryBudget;
import io.trijet.environment.MemoryShare;
import io.trijet.environment.Tuning;
import io.trijet.fuzz.input.FuzzTarget;
import io.trijet.fuzz.input.RequestInputs;
import io.trijet.protocol.FrameCodec;
import io.trijet.protocol.Limits;
import io.trijet.runtime.Outboxes;
import io.trijet.runtime.buffer.ClientPortMemory;
import io.trijet.runtime.text.RejectionLog;
import io.trijet.world.RecordingMeter;
import io.trijet.world.VirtualClock;
import io.trijet.world.World;
import java.io.ByteArrayOutputStream;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.slf4j.LoggerFactory;

/// Fuzzes a client's byte stream. However the network splits it, the same frames must be decoded and the same ones
/// rejected.
///
/// The first byte is the chunk size.
public final class StreamAttack implements FuzzTarget {
    private static final RemotingLimits LIMITS = RemotingLimits.DEFAULT;

    /// A clock that never advances.
    private static final Clock FROZEN_CLOCK = new VirtualClock(new World(1));

    /// Returns a scheduler whose time slices are so short that it yields to the event loop every few requests.
    private static FairScheduler shortTurns(EventLoop loop) {
        var tickingClock = new Clock() {
            private long now;

            @Override
            public long nanos() {
                return now += FairScheduler.PASS_NANOS / 4;
            }

            @Override
            public long wallMillis() {
                return 0;
            }
        };
        return new FairScheduler(tickingClock, new FairScheduler.Passes(loop, loop));
    }

    /// The decoded and rejected frames of a stream.
    private record Outcome(List<String> frames, boolean isOpen) {}

    @Override
    public void attack(byte[] input) {
        if (input.length == 0) return;
        var stream = Arrays.copyOfRange(input, 1, input.length);
        var whole = outcome(stream, stream.length);
        var pieces = outcome(stream, 1 + (input[0] & 0xff));
        if (!whole.equals(pieces)) throw new AssertionError("unsplit " + whole + ", split " + pieces);
    }

    private static Outcome outcome(byte[] stream, int pieceBytes) {
        var frames = new ArrayList<String>();
        var channel = new EmbeddedChannel();
        var outbox = Outboxes.of(channel);
        var counts = new ClientChannel.Counts(
                new RecordingMeter(), new RejectionLog(LoggerFactory.getLogger(StreamAttack.class), FROZEN_CLOCK));
        FrameHandler handler = (frame, _) -> {
            frames.add(HexFormat.of().formatHex(frame.toArray(ValueLayout.JAVA_BYTE)));
            FrameCodec.decode(frame, Limits.DEFAULT);
        };
        var clients = new ClientChannels(channel.eventLoop(), shortTurns(channel.eventLoop()), FROZEN_CLOCK);
        var memory = MemoryBudget.standard();
        new ClientPortMemory(memory, counts.meter(), counts.refusals()).open(channel);
        var window = new InFlightLimit(FROZEN_CLOCK, MemoryBudget.standard(), Tuning.STANDARD).newWindow();
        var connection = new NettyConnection(channel, outbox, window, false);
        channel.pipeline().addLast(new ClientChannel(LIMITS, handler, clients, connection, outbox, counts));
        for (int at = 0; at < stream.length && channel.isOpen(); at += pieceBytes) {
            channel.writeInbound(Unpooled.copiedBuffer(stream, at, Math.min(pieceBytes, stream.length - at)));
            channel.runPendingTasks();
        }
        boolean isOpen = channel.isOpen();
        channel.finishAndReleaseAll();
        channel.checkException();
        if (clients.unfinishedBytes() != 0)
            throw new AssertionError(clients.unfinishedBytes() + " bytes are still counted");
        if (memory.usedBytes(MemoryShare.NETWORK) != 0) throw new AssertionError("a buffer is still counted");
        return new Outcome(frames, isOpen);
    }

    @Override
    public List<byte[]> seeds() {
        var seeds = new ArrayList<byte[]>();
        var all = new ByteArrayOutputStream();
        all.write(3);
        for (var request : RequestInputs.wellFormed().subList(0, 4))
            all.writeBytes(FrameCodec.encode(request).toArray(ValueLayout.JAVA_BYTE));
        seeds.add(all.toByteArray());
        seeds.add(ByteBuffer.allocate(9).put((byte) 1).putInt(4).putInt(0).array());
        seeds.add("\u0001GET / HTTP/1.1\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
        return seeds;
    }
}
