// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol;

/// Thrown for bytes that are not a valid frame, or for a frame that exceeds the limits. If `FrameHead` can identify the
/// request, only that request is rejected. Otherwise the rest of the stream cannot be parsed either, and the connection
/// is closed.
public final class MalformedFrameException extends Exception {
    public MalformedFrameException(String message) {
        super(message);
    }
}
