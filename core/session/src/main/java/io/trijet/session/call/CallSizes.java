// SPDX-License-Identifier: Apache-2.0
package io.trijet.session.call;

import com.google.protobuf.Message;
import io.trijet.grpc.wire.AckMessageRequest;
import io.trijet.grpc.wire.SendMessageRequest;
import java.util.Optional;

/// Estimates the heap that a call keeps once its request is decoded. Pure.
public final class CallSizes {
    /// The heap size of a call and its stream, excluding its headers and request.
    private static final int CALL_BYTES = 512;
    /// The size of a request's text up to which the estimate for its fields also covers the copies.
    private static final int USUAL_TEXT_BYTES = 1 << 10;
    /// The number of times that text is copied: when it is parsed, and into the broker's request or the response.
    private static final int TEXT_COPIES = 2;
    /// The heap size of the result of each further message or acknowledgement.
    private static final int ENTRY_BYTES = 256;

    private CallSizes() {}

    /// Returns the size of a call with the request that was parsed from `encoded`, unless that was malformed.
    public static long of(Method method, Caller caller, byte[] encoded, Optional<Message> request) {
        long bytes = CALL_BYTES + caller.roughBytes() + (long) encoded.length;
        if (request.isEmpty()) return bytes;
        bytes += RequestParser.objectBytes(method, encoded);
        return bytes
                + switch (request.get()) {
                    case SendMessageRequest send -> copiedBytes(send, encoded.length);
                    case AckMessageRequest ack -> copiedTextBytes(encoded.length) + resultBytes(ack.getEntriesCount());
                    default -> copiedTextBytes(encoded.length);
                };
    }

    /// Bodies are views of the request. They are copied only to form a batch.
    private static long copiedBytes(SendMessageRequest send, int encodedBytes) {
        int count = send.getMessagesCount();
        int bodyBytes = 0;
        for (int i = 0; i < count; i++)
            bodyBytes += send.getMessages(i).getBody().size();
        return copiedTextBytes(encodedBytes - bodyBytes) + resultBytes(count) + (count > 1 ? bodyBytes : 0);
    }

    private static long copiedTextBytes(int textBytes) {
        return (long) TEXT_COPIES * Math.max(0, textBytes - USUAL_TEXT_BYTES);
    }

    private static long resultBytes(int entryCount) {
        return (long) ENTRY_BYTES * Math.max(0, entryCount - 1);
    }
}
