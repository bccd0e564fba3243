// SPDX-License-Identifier: Apache-2.0
package io.trijet.http;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;

/// The beginning of a received request, one character per byte. Pure.
///
/// Helidon parses only HTTP/1.1, and waits for the end of a line whatever it receives. Load balancers and older proxies
/// send HTTP/1.0, which an HTTP/1.1 server must accept (RFC 9110 2.5), so such requests are rewritten.
record RequestStart(String text) {
    static final RequestStart NOTHING = new RequestStart("");

    /// The maximum size of request headers that Helidon accepts.
    private static final int MAX_BYTES = 16 << 10;
    /// Matches text that starts with an HTTP method and a space, or is a prefix of a method.
    private static final Pattern POSSIBLE =
            Pattern.compile("(?s)[A-Za-z0-9!#$%&'*+.^_`|~-]{0,32}|" + "[A-Za-z0-9!#$%&'*+.^_`|~-]{1,32}[ \r\n].*");
    private static final Pattern EMPTY_LINES = Pattern.compile("^[\r\n]+");

    private static final String HTTP_10 = " HTTP/1.0";
    private static final String END_OF_HEADERS = "\r\n\r\n";
    /// The headers that are removed from an HTTP/1.0 request. The connection is never kept alive, and an HTTP/1.0
    /// client does not wait for `100 Continue`.
    private static final Set<String> DROPPED = Set.of("connection", "keep-alive", "expect");

    /// Returns a copy with the bytes appended. Drops leading empty lines, which some clients send after the
    /// previous request's body (RFC 9112 2.2).
    RequestStart with(byte[] more) {
        var all = text + new String(more, StandardCharsets.ISO_8859_1);
        return new RequestStart(EMPTY_LINES.matcher(all).replaceFirst(""));
    }

    /// Returns whether the text can be the start of an HTTP request, rather than another protocol or garbage.
    boolean isPossible() {
        return POSSIBLE.matcher(text).matches();
    }

    /// Returns whether more bytes are needed before the request can be passed to Helidon.
    boolean isPartial() {
        if (text.length() >= MAX_BYTES) return false;
        return text.indexOf('\n') < 0 || (isHttp10() && !text.contains(END_OF_HEADERS));
    }

    /// Returns whether the request uses HTTP/1.0.
    boolean isHttp10() {
        return text.lines().findFirst().filter(line -> line.endsWith(HTTP_10)).isPresent();
    }

    byte[] bytes() {
        return text.getBytes(StandardCharsets.ISO_8859_1);
    }

    /// Rewrites an HTTP/1.0 request as HTTP/1.1, adding the given host if there is no `Host` header. Also adds a
    /// `Via` header (RFC 9110 7.6.3), so that the caller is not trusted as a local process. This is needed because
    /// nginx by default forwards requests as HTTP/1.0 without any proxy header.
    RequestStart toHttp11(String host) {
        int end = text.indexOf(END_OF_HEADERS);
        if (end < 0) return this;
        var lines = text.substring(0, end).split("\r\n", -1);
        var modern = new StringBuilder(lines[0]);
        modern.setCharAt(modern.length() - 1, '1');
        boolean hasHost = false;
        for (var line : Arrays.asList(lines).subList(1, lines.length)) {
            var name = line.substring(0, Math.max(0, line.indexOf(':'))).toLowerCase(Locale.ROOT);
            hasHost |= name.equals("host");
            if (!DROPPED.contains(name)) modern.append("\r\n").append(line);
        }
        if (!hasHost) modern.append("\r\nHost: ").append(host);
        modern.append("\r\nVia: 1.0 trijet\r\nConnection: close").append(text, end, text.length());
        return new RequestStart(modern.toString());
    }
}
