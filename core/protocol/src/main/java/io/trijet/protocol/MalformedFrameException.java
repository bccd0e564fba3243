// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol;

/// Thrown for bytes that are no frame, or one above the limits. If `FrameHead` can read which request it is,
/// only that is refused. Otherwise the rest of the connection cannot be understood either, and it is closed.
public final class MalformedFrameException extends Exception {
    public MalformedFrameException(String message) {
        super(message);
    }
}
