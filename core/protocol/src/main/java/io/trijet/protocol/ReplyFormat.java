// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol;

import io.trijet.protocol.name.Language;

/// The response format that the sender of a request expects: its client language and version, the header encoding that
/// it used, and the request id (opaque) that the response must carry.
public record ReplyFormat(HeaderEncoding encoding, Language language, int version, int opaque, boolean isOneWay) {
    /// Java clients since 4.1.0 read binary answers to JSON requests.
    private static final int FIRST_BINARY_VERSION = 232;

    /// Clients from 5.3.2 on.
    private static final int FIRST_GO_AWAY_VERSION = 476;

    /// Whether the sender takes `GO_AWAY` for "connect again, and repeat it".
    public boolean knowsGoAway() {
        return version >= FIRST_GO_AWAY_VERSION;
    }

    /// The same for a sender who waits for the answer.
    public ReplyFormat twoWay() {
        return isOneWay ? new ReplyFormat(encoding, language, version, opaque, false) : this;
    }

    HeaderEncoding encodingOf(int answerCode) {
        boolean readsBinary =
                encoding == HeaderEncoding.ROCKETMQ || (language == Language.JAVA && version >= FIRST_BINARY_VERSION);
        return readsBinary && BinaryHeader.canCarry(answerCode) ? HeaderEncoding.ROCKETMQ : HeaderEncoding.JSON;
    }
}
