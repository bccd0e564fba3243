// SPDX-License-Identifier: Apache-2.0
package io.trijet.mirror;

import io.trijet.environment.Address;
import io.trijet.protocol.Frame;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.MessageQueue;
import io.trijet.protocol.edit.EditResult;
import java.util.Objects;

/// A failed request to a cluster. It is the only failure that a mirror survives.
public final class SiteException extends RuntimeException {
    private static final long serialVersionUID = 1;

    /// The category of a failure.
    public enum Kind {
        UNREACHABLE,
        BUSY,
        NOT_FOUND,
        FORBIDDEN,
        REFUSED
    }

    private final Kind kind;

    public SiteException(Kind kind, String message) {
        super(message, null, false, false);
        this.kind = kind;
    }

    /// Returns the exception for an error response.
    static SiteException of(Address from, int request, Frame response) {
        return of(
                from + " responded to request " + request,
                response.code(),
                Objects.requireNonNullElse(response.remark(), ""));
    }

    /// Returns the exception for a failed edit, classified by its response code. `SYSTEM_ERROR` counts as
    /// permanent, because RocketMQ uses it to reject unsupported attributes.
    static SiteException of(EditResult.Failed failed) {
        return of("the edit failed", failed.code(), failed.remark());
    }

    private static SiteException of(String what, int code, String remark) {
        return new SiteException(
                kindOf(code),
                what + " with code " + code + ": " + remark.lines().findFirst().orElse(""));
    }

    private static Kind kindOf(int code) {
        return switch (code) {
            case ResponseCode.SYSTEM_BUSY,
                    ResponseCode.SERVICE_NOT_AVAILABLE,
                    ResponseCode.SLAVE_NOT_AVAILABLE,
                    ResponseCode.FLUSH_DISK_TIMEOUT,
                    ResponseCode.FLUSH_SLAVE_TIMEOUT,
                    ResponseCode.GO_AWAY -> Kind.BUSY;
            case ResponseCode.TOPIC_NOT_EXIST,
                    ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST,
                    ResponseCode.QUERY_NOT_FOUND -> Kind.NOT_FOUND;
            case ResponseCode.NO_PERMISSION -> Kind.FORBIDDEN;
            default -> Kind.REFUSED;
        };
    }

    /// Returns the exception for a queue whose messages have changed since an earlier request.
    static SiteException changed(MessageQueue queue) {
        return new SiteException(Kind.BUSY, "the messages of " + MirrorParts.text(queue) + " changed meanwhile");
    }

    public Kind kind() {
        return kind;
    }

    /// Returns whether the same request may succeed later without an operator's action.
    boolean isTransient() {
        return kind == Kind.UNREACHABLE || kind == Kind.BUSY;
    }

    public String reason() {
        return String.valueOf(getMessage());
    }
}
