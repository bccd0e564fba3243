// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.json;

/// Thrown for invalid or unexpected JSON: broken, too deep, too large, or with other members than expected.
public final class MalformedJsonException extends RuntimeException {
    public MalformedJsonException(String message) {
        super(message);
    }
}
