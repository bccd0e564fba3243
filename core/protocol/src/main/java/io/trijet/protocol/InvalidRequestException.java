// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol;

/// Thrown for a well-formed frame with invalid content: a required field is missing, or a number cannot be parsed. The
/// sender receives a response with `code` and the message; its connection stays open.
public final class InvalidRequestException extends Exception {
    private final int code;

    public InvalidRequestException(int code, String message) {
        super(message);
        this.code = code;
    }

    public InvalidRequestException(int code, String message, Throwable cause) {
        super(message, cause);
        this.code = code;
    }

    /// Returns the `ResponseCode` of the error response.
    public int code() {
        return code;
    }
}
