// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.protocol.message.MessageCodec;
import io.trijet.simulation.checker.ClientCall;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32;

/// Bodies of simulated messages: the id, a vertical bar, and padding.
final class MessageBodies {
    /// The bits of a physical offset that hold the position in its shard's log.
    static final long POSITION = (1L << 48) - 1;

    private static final byte BAR = '|';

    private MessageBodies() {}

    static byte[] of(String id, int filling) {
        var name = id.getBytes(StandardCharsets.UTF_8);
        var body = new byte[name.length + 1 + filling];
        System.arraycopy(name, 0, body, 0, name.length);
        body[name.length] = BAR;
        for (int i = name.length + 1; i < body.length; i++) body[i] = (byte) (i * 31 + name.length);
        return body;
    }

    static int digest(MemorySegment body) {
        return digest(body.toArray(ValueLayout.JAVA_BYTE));
    }

    private static int digest(byte[] body) {
        var crc = new CRC32();
        crc.update(body);
        return (int) crc.getValue();
    }

    /// Returns the messages in a pull response, in order.
    static List<ClientCall.Message> messages(MemorySegment stored) {
        List<ClientCall.Message> all = new ArrayList<>();
        for (long at = 0; at < stored.byteSize(); at += MessageCodec.storedBytes(stored, at)) {
            all.add(message(stored, at));
        }
        return all;
    }

    static ClientCall.Message message(MemorySegment stored, long at) {
        var body = MessageCodec.body(stored, at).toArray(ValueLayout.JAVA_BYTE);
        long position = MessageCodec.physicalOffset(stored, at) & POSITION;
        return new ClientCall.Message(MessageCodec.queueOffset(stored, at), id(body), digest(body), position);
    }

    private static String id(byte[] body) {
        int bar = 0;
        while (bar < body.length && body[bar] != BAR) bar++;
        return new String(body, 0, bar, StandardCharsets.UTF_8);
    }
}
