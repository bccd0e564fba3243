// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol;

import io.trijet.protocol.name.Language;
import java.lang.foreign.MemorySegment;
import org.jspecify.annotations.Nullable;

/// One remoting command, request or response (RocketMQ: `RemotingCommand`).
///
/// `body` is a view of the received bytes and valid as long as they are. `remark` is null if none was sent.
public record Frame(
        HeaderEncoding encoding,
        int code,
        Language language,
        int version,
        int opaque,
        int flag,
        @Nullable String remark,
        Fields fields,
        MemorySegment body) {
    /// Bit of `flag`: this is a response.
    public static final int RESPONSE = 1;
    /// Bit of `flag`: the sender expects no response.
    public static final int ONE_WAY = 2;

    public boolean isResponse() {
        return (flag & RESPONSE) != 0;
    }

    public boolean isOneWay() {
        return (flag & ONE_WAY) != 0;
    }

    /// Returns the format in which the response to this request must be encoded.
    public ReplyFormat replyFormat() {
        return new ReplyFormat(encoding, language, version, opaque, isOneWay());
    }

    /// Returns a copy with different header fields.
    public Frame withFields(Fields other) {
        return new Frame(encoding, code, language, version, opaque, flag, remark, other, body);
    }

    /// Returns a copy with a different body.
    public Frame withBody(MemorySegment other) {
        return new Frame(encoding, code, language, version, opaque, flag, remark, fields, other);
    }
}
