// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker;

import io.trijet.environment.Address;
import io.trijet.environment.Connection;
import io.trijet.environment.Lane;
import io.trijet.fuzz.input.FuzzTarget;
import io.trijet.fuzz.input.RequestInputs;
import io.trijet.protocol.Frame;
import java.io.ByteArrayOutputStream;
import java.lang.foreign.MemorySegment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// Fuzzes a broker in virtual time with requests from one client, separated by byte 30. The broker must respond or
/// close the connection, and keep running.
///
/// A field `flag` sets the frame's flag, so that a client may also send unexpected responses.
public final class BrokerAttack implements FuzzTarget {
    private static final byte SEPARATOR = 30;
    private static final int MAX_FRAMES = 16;

    /// A client's connection that ignores everything it receives.
    private static final class DiscardingConnection implements Connection {
        private final List<Runnable> whenClosed = new ArrayList<>();
        private boolean isClosed;

        @Override
        public Address remote() {
            return SimulatedBroker.CLIENT;
        }

        @Override
        public void push(MemorySegment bytes) {}

        @Override
        public void close(String why) {
            isClosed = true;
        }

        @Override
        public void onClosed(Lane lane, Runnable task) {
            whenClosed.add(() -> lane.post(task));
        }
    }

    @Override
    public void attack(byte[] input) throws Exception {
        var broker = new SimulatedBroker();
        var client = new DiscardingConnection();
        for (var frame : frames(input)) {
            if (client.isClosed) break;
            broker.handle(frame, client);
            broker.pass(Duration.ofMillis(100));
        }
        client.whenClosed.forEach(Runnable::run);
        broker.pass(Duration.ofSeconds(1));
    }

    private static List<Frame> frames(byte[] input) {
        var frames = new ArrayList<Frame>();
        for (int at = 0; at < input.length && frames.size() < MAX_FRAMES; ) {
            int end = at;
            while (end < input.length && input[end] != SEPARATOR) end++;
            var frame = RequestInputs.read(Arrays.copyOfRange(input, at, end));
            frames.add(new Frame(
                    frame.encoding(),
                    frame.code(),
                    frame.language(),
                    frame.version(),
                    frames.size(),
                    flag(frame),
                    frame.remark(),
                    frame.fields(),
                    frame.body()));
            at = end + 1;
        }
        return frames;
    }

    private static int flag(Frame frame) {
        var flag = frame.fields().get("flag");
        return flag == null || flag.length() != 1 ? 0 : flag.charAt(0) - '0';
    }

    @Override
    public List<byte[]> seeds() {
        var seeds = new ArrayList<byte[]>();
        var some = new ByteArrayOutputStream();
        int count = 0;
        for (var request : RequestInputs.wellFormed()) {
            seeds.add(RequestInputs.write(request));
            some.writeBytes(RequestInputs.write(request));
            some.write(SEPARATOR);
            if (++count % 8 != 0) continue;
            seeds.add(some.toByteArray());
            some.reset();
        }
        return seeds;
    }
}
