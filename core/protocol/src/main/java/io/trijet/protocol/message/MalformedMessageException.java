// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.message;

/// Thrown for bytes that are not a valid message, stored or within a batch.
public final class MalformedMessageException extends RuntimeException {
    public MalformedMessageException(String message) {
        super(message);
    }
}
