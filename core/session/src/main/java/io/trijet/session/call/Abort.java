// SPDX-License-Identifier: Apache-2.0
package io.trijet.session.call;

import io.trijet.grpc.wire.Code;

/// gRPC's own status codes, with which a call can end instead of a response.
public enum Abort {
    INVALID_ARGUMENT(3),
    NOT_FOUND(5),
    PERMISSION_DENIED(7),
    RESOURCE_EXHAUSTED(8),
    UNIMPLEMENTED(12),
    INTERNAL(13),
    UNAVAILABLE(14);

    private final int number;

    Abort(int number) {
        this.number = number;
    }

    public int number() {
        return number;
    }

    /// Maps a RocketMQ status code to a gRPC status code.
    static Abort of(Code code) {
        return switch (code) {
            case UNAUTHORIZED -> PERMISSION_DENIED;
            case NOT_FOUND -> NOT_FOUND;
            case TOO_MANY_REQUESTS -> RESOURCE_EXHAUSTED;
            case INTERNAL_SERVER_ERROR -> INTERNAL;
            case PROXY_TIMEOUT -> UNAVAILABLE;
            default -> INVALID_ARGUMENT;
        };
    }
}
