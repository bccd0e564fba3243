// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.grpc;

import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.ReadOnlyHttp2Headers;
import io.netty.util.AsciiString;
import io.trijet.session.call.Abort;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/// The HTTP/2 headers and trailers of gRPC's protocol. Pure.
final class GrpcHeaders {
    private static final AsciiString OK = AsciiString.cached("200");
    private static final AsciiString CONTENT_TYPE = AsciiString.cached("content-type");
    private static final AsciiString GRPC = AsciiString.cached("application/grpc");
    private static final AsciiString STATUS = AsciiString.cached("grpc-status");
    private static final AsciiString MESSAGE = AsciiString.cached("grpc-message");
    private static final AsciiString TIMEOUT = AsciiString.cached("grpc-timeout");

    static final Http2Headers BEGIN = ReadOnlyHttp2Headers.serverHeaders(false, OK, CONTENT_TYPE, GRPC);
    static final Http2Headers SUCCESS = ReadOnlyHttp2Headers.trailers(false, STATUS, AsciiString.cached("0"));
    static final Http2Headers NO_GRPC = ReadOnlyHttp2Headers.serverHeaders(false, AsciiString.cached("415"));

    private static final int MAX_TIMEOUT_DIGITS = 8;
    private static final String UNIT_LETTERS = "numSMH";
    private static final List<TimeUnit> UNITS = List.of(
            TimeUnit.NANOSECONDS,
            TimeUnit.MICROSECONDS,
            TimeUnit.MILLISECONDS,
            TimeUnit.SECONDS,
            TimeUnit.MINUTES,
            TimeUnit.HOURS);

    /// The maximum length of an error text. Clients accept 8 KiB of trailers, and an encoded character may take
    /// nine bytes.
    private static final int MAX_MESSAGE_CHARS = 800;

    private GrpcHeaders() {}

    static boolean isGrpc(Http2Headers request) {
        var type = request.get(CONTENT_TYPE);
        return type != null && AsciiString.of(type).startsWith(GRPC);
    }

    static boolean isErrorText(CharSequence name) {
        return MESSAGE.contentEquals(name);
    }

    /// Returns the header's value, or an empty string if it is missing.
    static String text(Http2Headers request, String name) {
        var value = request.get(name);
        return value == null ? "" : value.toString();
    }

    /// Parses `grpc-timeout`, which has up to eight digits and a unit. Returns empty if it is missing or malformed.
    static OptionalLong timeoutNanos(Http2Headers request) {
        var text = request.get(TIMEOUT);
        if (text == null || text.length() < 2 || text.length() > MAX_TIMEOUT_DIGITS + 1) return OptionalLong.empty();
        int unit = UNIT_LETTERS.indexOf(text.charAt(text.length() - 1));
        if (unit < 0) return OptionalLong.empty();
        try {
            return OptionalLong.of(UNITS.get(unit).toNanos(Long.parseUnsignedLong(text, 0, text.length() - 1, 10)));
        } catch (NumberFormatException _) {
            return OptionalLong.empty();
        }
    }

    static Http2Headers failure(Abort code, String why) {
        var shown = why.substring(0, Math.min(why.length(), MAX_MESSAGE_CHARS));
        var encoded = URLEncoder.encode(shown, StandardCharsets.UTF_8).replace("+", "%20");
        return ReadOnlyHttp2Headers.trailers(
                false, STATUS, AsciiString.of(Integer.toString(code.number())), MESSAGE, AsciiString.of(encoded));
    }
}
