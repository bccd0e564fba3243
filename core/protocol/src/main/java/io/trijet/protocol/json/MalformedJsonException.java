// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.json;

/// Thrown for invalid or unexpected JSON: malformed, too deeply nested, too large, or with unexpected members.
public final class MalformedJsonException extends RuntimeException {
    public MalformedJsonException(String message) {
        super(message);
    }
}
