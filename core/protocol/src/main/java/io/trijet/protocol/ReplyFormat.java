// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol;

import io.trijet.protocol.name.Language;

/// The response format that the sender of a request expects: its client language and version, the header encoding that
/// it used, and the request id (opaque) that the response must carry.
public record ReplyFormat(HeaderEncoding encoding, Language language, int version, int opaque, boolean isOneWay) {
    /// The version code of 4.1.0, the first Java client that reads binary responses to JSON requests.
    private static final int FIRST_BINARY_VERSION = 232;

    /// The version code of 5.3.2, from which clients support `GO_AWAY`.
    private static final int FIRST_GO_AWAY_VERSION = 476;

    /// Returns whether the sender reconnects and retries when it receives `GO_AWAY`.
    public boolean supportsGoAway() {
        return version >= FIRST_GO_AWAY_VERSION;
    }

    /// Returns this format with the one-way flag cleared.
    public ReplyFormat twoWay() {
        return isOneWay ? new ReplyFormat(encoding, language, version, opaque, false) : this;
    }

    HeaderEncoding encodingOf(int responseCode) {
        boolean readsBinary =
                encoding == HeaderEncoding.ROCKETMQ || (language == Language.JAVA && version >= FIRST_BINARY_VERSION);
        return readsBinary && BinaryHeader.canCarry(responseCode) ? HeaderEncoding.ROCKETMQ : HeaderEncoding.JSON;
    }
}
