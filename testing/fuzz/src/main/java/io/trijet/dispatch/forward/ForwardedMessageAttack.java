// SPDX-License-Identifier: Apache-2.0
package io.trijet.dispatch.forward;

import io.trijet.environment.Address;
import io.trijet.fuzz.input.FuzzTarget;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.List;
import java.util.stream.Stream;

/// Fuzzes the messages that forward requests between members. A decoded message must survive an encode and decode round
/// trip unchanged.
public final class ForwardedMessageAttack implements FuzzTarget {
    @Override
    public void attack(byte[] input) {
        var envelope = ForwardedMessage.decode(MemorySegment.ofArray(input));
        if (envelope.isEmpty()) return;
        var head = envelope.get().head();
        var again = ForwardedMessage.decode(MemorySegment.ofArray(joined(envelope.get())));
        if (again.isEmpty() || again.get().head().mismatch(head) >= 0)
            throw new AssertionError("decoded " + envelope + ", but the round trip gave " + again);
    }

    private static byte[] joined(ForwardedMessage envelope) {
        var frame = switch (envelope) {
            case ForwardedMessage.Request request -> request.frame();
            case ForwardedMessage.Answer answer -> answer.frame();
            case ForwardedMessage.Closed _, ForwardedMessage.GivenBack _, ForwardedMessage.Cancelled _ ->
                MemorySegment.ofArray(new byte[0]);
        };
        var head = envelope.head();
        var bytes = MemorySegment.ofArray(new byte[Math.toIntExact(head.byteSize() + frame.byteSize())]);
        bytes.copyFrom(head);
        bytes.asSlice(head.byteSize()).copyFrom(frame);
        return bytes.toArray(ValueLayout.JAVA_BYTE);
    }

    @Override
    public List<byte[]> seeds() {
        var frame = MemorySegment.ofArray(new byte[] {0, 0, 0, 4, 0, 0, 0, 0});
        return Stream.of(
                        new ForwardedMessage.Request(1, 2, 0, 3000, new Address("10.0.0.1", 40_000), frame),
                        new ForwardedMessage.Answer(1, 2, frame),
                        new ForwardedMessage.Closed(1, 2),
                        new ForwardedMessage.GivenBack(1, 2),
                        new ForwardedMessage.Cancelled(1, 2))
                .map(ForwardedMessageAttack::joined)
                .toList();
    }
}
