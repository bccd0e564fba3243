// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol;

import java.lang.foreign.MemorySegment;

/// A body of `key=value` lines.
final class PropertiesBody {
    private static final int MAX_BYTES = 1 << 20;

    /// Parsing allocates buffers of several KiB for each line, however short.
    private static final int MAX_LINES = 10_000;

    private PropertiesBody() {}

    static String read(MemorySegment body) throws InvalidRequestException {
        if (body.byteSize() > MAX_BYTES)
            throw new InvalidRequestException(
                    ResponseCode.INVALID_PARAMETER,
                    "the properties have " + body.byteSize() + " bytes; at most " + MAX_BYTES + " are accepted");
        var text = HeapBytes.text(body);
        if (text.lines().count() > MAX_LINES)
            throw new InvalidRequestException(
                    ResponseCode.INVALID_PARAMETER,
                    "the properties have more than " + MAX_LINES + " lines: split the request");
        return text;
    }
}
