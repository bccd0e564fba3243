// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol;

import io.trijet.fuzz.input.FuzzTarget;
import io.trijet.fuzz.input.RequestInputs;
import io.trijet.protocol.name.Language;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/// Fuzzes frames with a correct length field, because the code that reads the socket passes on only whole frames.
public final class FrameAttack implements FuzzTarget {
    private static final int LENGTH_BYTES = 4;

    @Override
    public void attack(byte[] input) throws Exception {
        var whole = ByteBuffer.allocate(LENGTH_BYTES + input.length)
                .putInt(input.length)
                .put(input)
                .array();
        Frame frame;
        var head = FrameHead.read(MemorySegment.ofArray(whole));
        try {
            frame = FrameCodec.decode(MemorySegment.ofArray(whole), Limits.DEFAULT);
            checkHead(frame, head);
        } catch (MalformedFrameException e) {
            return;
        }
        RoundTrip.check(frame);
        RequestAttack.decode(frame);
    }

    /// Checks that the separately decoded head matches the frame, so that an error response would reach the sender.
    private static void checkHead(Frame frame, Optional<Frame> head) {
        boolean isSame = head.isPresent()
                && head.get().code() == frame.code()
                && head.get().opaque() == frame.opaque()
                && head.get().flag() == frame.flag();
        if (!isSame) throw new AssertionError("decoded " + frame + ", but its head decoded as " + head);
    }

    @Override
    public List<byte[]> seeds() {
        var seeds = new ArrayList<byte[]>();
        for (var encoding : HeaderEncoding.values()) {
            for (var request : RequestInputs.wellFormed()) {
                if (!BinaryHeader.canCarry(request.code())) continue;
                var frame = new Frame(
                        encoding,
                        request.code(),
                        Language.JAVA,
                        FrameCodec.VERSION,
                        7,
                        0,
                        "a remark",
                        request.fields(),
                        request.body());
                var bytes = FrameCodec.encode(frame).toArray(ValueLayout.JAVA_BYTE);
                seeds.add(Arrays.copyOfRange(bytes, LENGTH_BYTES, bytes.length));
            }
        }
        return seeds;
    }
}
