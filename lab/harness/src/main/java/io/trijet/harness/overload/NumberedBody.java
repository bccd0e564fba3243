// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.overload;

import java.nio.ByteBuffer;
import java.util.OptionalInt;
import java.util.Random;

/// A message body that identifies its send. The mark is last, so it is also the end of an encoded request.
///
/// ```
///  ├ random bytes ┼ id of the offer (4) ┼ number of the send (4) ┤
/// ```
final class NumberedBody {
    static final int MARK_BYTES = 8;

    private NumberedBody() {}

    static byte[] blank(int bytes) {
        var body = new byte[bytes];
        new Random(bytes).nextBytes(body);
        return body;
    }

    /// Overwrites the end of `bytes` with the load step's id (`offerId`) and the send's sequence number, and
    /// returns the same array.
    static byte[] mark(byte[] bytes, int offerId, int number) {
        ByteBuffer.wrap(bytes, bytes.length - MARK_BYTES, MARK_BYTES)
                .putInt(offerId)
                .putInt(number);
        return bytes;
    }

    /// Returns the sequence number in a message body, or empty if the message was not sent in the load step
    /// `offerId`.
    static OptionalInt number(byte[] body, int offerId) {
        var mark = ByteBuffer.wrap(body, body.length - MARK_BYTES, MARK_BYTES);
        return mark.getInt() == offerId ? OptionalInt.of(mark.getInt()) : OptionalInt.empty();
    }
}
