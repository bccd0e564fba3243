// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol;

import io.trijet.protocol.name.ClientVersion;
import io.trijet.protocol.name.Language;

/// The ends of a connection at which a remoting client fails its pending requests. After any other end they wait for
/// their timeout, which is 30 s for a long poll. See decision 131.
public enum CloseDetection {
    /// Java from 5.1.3 on, and clients whose habits are unknown.
    ANY_CLOSE,
    /// Earlier Java clients: a reset, or a frame that they cannot decode.
    ERRORS_ONLY,
    /// Go and C++: only a response ends a request.
    NONE;

    private static final int FIRST_JAVA_WITH_ANY_CLOSE = ClientVersion.number("5.1.3");

    public static CloseDetection of(ReplyFormat client) {
        if (client.language() == Language.GO || client.language() == Language.CPP) return NONE;
        boolean isEarlierJava = client.language() == Language.JAVA
                && client.version() != ClientVersion.UNKNOWN
                && client.version() < FIRST_JAVA_WITH_ANY_CLOSE;
        return isEarlierJava ? ERRORS_ONLY : ANY_CLOSE;
    }
}
