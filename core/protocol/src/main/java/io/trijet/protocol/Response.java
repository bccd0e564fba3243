// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol;

import io.trijet.protocol.text.InvalidValue;
import java.lang.foreign.MemorySegment;
import org.jspecify.annotations.Nullable;

/// The content of a response, without the opaque that ties it to a request.
public record Response(int code, @Nullable String remark, Fields fields, MemorySegment body) implements Result {
    public static final MemorySegment NO_BODY = MemorySegment.NULL;

    /// The maximum length of a remark, chosen so that it fits in a header even if every character is escaped.
    private static final int MAX_REMARK_CHARS = 8192;

    public static Response ok() {
        return new Response(0, null, Fields.NONE, NO_BODY);
    }

    public static Response ok(Fields fields) {
        return new Response(0, null, fields, NO_BODY);
    }

    public static Response ok(MemorySegment body) {
        return new Response(0, null, Fields.NONE, body);
    }

    public static Response ok(Fields fields, MemorySegment body) {
        return new Response(0, null, fields, body);
    }

    /// Extracts the response from a frame of another broker or client, so that it can be relayed.
    public static Response of(Frame frame) {
        return new Response(frame.code(), frame.remark(), frame.fields(), frame.body());
    }

    /// Creates an error response. `remark` is shown to users: say what is wrong and what to do.
    public static Response reject(int code, String remark) {
        return new Response(code, truncate(remark), Fields.NONE, NO_BODY);
    }

    /// Creates the error response to a request with an invalid name or value.
    public static Response invalid(InvalidValue value) {
        return reject(ResponseCode.INVALID_PARAMETER, value.message());
    }

    /// Shortens a remark so that it fits a header. A remark may quote a request's body, which can be much larger.
    static String truncate(String remark) {
        return remark.length() <= MAX_REMARK_CHARS ? remark : remark.substring(0, MAX_REMARK_CHARS) + "...";
    }
}
