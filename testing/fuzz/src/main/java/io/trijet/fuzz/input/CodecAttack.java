// SPDX-License-Identifier: Apache-2.0
package io.trijet.fuzz.input;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/// Fuzzes one kind of message. A decoded message is encoded, and decoding and encoding those bytes must reproduce them.
public record CodecAttack<T>(
        Function<MemorySegment, Optional<T>> decode, Function<T, MemorySegment> encode, List<T> examples)
        implements FuzzTarget {
    @Override
    public void attack(byte[] input) {
        var message = decode.apply(MemorySegment.ofArray(input));
        if (message.isEmpty()) return;
        var written = bytes(message.get());
        var again = decode.apply(MemorySegment.ofArray(written));
        if (again.isEmpty() || !Arrays.equals(bytes(again.get()), written))
            throw new AssertionError("read " + message + ", then " + again);
    }

    @Override
    public List<byte[]> seeds() {
        return examples.stream().map(this::bytes).toList();
    }

    private byte[] bytes(T message) {
        return encode.apply(message).toArray(ValueLayout.JAVA_BYTE);
    }
}
