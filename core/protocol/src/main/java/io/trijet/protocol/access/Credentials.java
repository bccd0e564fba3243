// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.access;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/// Name and secret of a user (RocketMQ: `SessionCredentials`). The secret is never printed.
public record Credentials(String user, String secret) {
    /// The environment variable that names a credentials file.
    public static final String FILE = "TRIJET_CREDENTIALS";

    private static final String USER = "accesskey";
    private static final String SECRET = "secretkey";
    private static final String BASIC = "Basic ";

    public Credentials {
        if (user.isBlank() || secret.isBlank()) throw new IllegalArgumentException("expected a user and a secret");
    }

    /// Parses the lines `accessKey: name` and `secretKey: secret`, as in RocketMQ's `conf/tools.yml`; `=` is also
    /// accepted. If one is missing, throws an `IllegalArgumentException` that does not quote the text.
    public static Credentials parse(String text) {
        var values = new HashMap<String, String>();
        for (var line : text.lines().map(String::strip).toList()) {
            int end = end(line);
            if (end > 0 && !line.startsWith("#"))
                values.put(line.substring(0, end).strip().toLowerCase(Locale.ROOT), unquoted(line.substring(end + 1)));
        }
        if (!values.containsKey(USER) || !values.containsKey(SECRET))
            throw new IllegalArgumentException("expected the lines 'accessKey: name' and 'secretKey: secret'");
        return new Credentials(values.get(USER), values.get(SECRET));
    }

    /// Reads a file to its end.
    @FunctionalInterface
    public interface FileReader {
        String read(String path) throws IOException;
    }

    /// Reads credentials from the variables `TRIJET_ACCESS_KEY` and `TRIJET_SECRET_KEY`, or else parses the file
    /// named by `TRIJET_CREDENTIALS`. Returns empty if neither is set.
    public static Optional<Credentials> of(Map<String, String> environment, FileReader files) throws IOException {
        var user = environment.getOrDefault("TRIJET_ACCESS_KEY", "");
        if (!user.isBlank())
            return Optional.of(new Credentials(user, environment.getOrDefault("TRIJET_SECRET_KEY", "")));
        var file = environment.getOrDefault(FILE, "");
        return file.isBlank() ? Optional.empty() : Optional.of(parse(files.read(file)));
    }

    /// Returns the credentials in the format that `parse` reads.
    public String toLines() {
        return "accessKey: " + user + "\nsecretKey: " + secret + "\n";
    }

    /// Returns the `Authorization` header value for HTTP basic authentication.
    public String basic() {
        return BASIC + Base64.getEncoder().encodeToString((user + ":" + secret).getBytes(StandardCharsets.UTF_8));
    }

    /// Parses an `Authorization` header value. Returns empty unless it has well-formed basic credentials.
    public static Optional<Credentials> ofBasic(String authorization) {
        if (!authorization.startsWith(BASIC)) return Optional.empty();
        try {
            var encoded = authorization.substring(BASIC.length()).strip();
            var pair = new String(Base64.getDecoder().decode(encoded), StandardCharsets.UTF_8);
            int colon = pair.indexOf(':');
            return colon < 0
                    ? Optional.empty()
                    : Optional.of(new Credentials(pair.substring(0, colon), pair.substring(colon + 1)));
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    private static int end(String line) {
        int colon = line.indexOf(':');
        int equals = line.indexOf('=');
        return colon < 0 || (equals >= 0 && equals < colon) ? equals : colon;
    }

    private static String unquoted(String value) {
        var text = value.strip();
        boolean isQuoted = text.length() > 1
                && (text.startsWith("\"") || text.startsWith("'"))
                && text.charAt(0) == text.charAt(text.length() - 1);
        return isQuoted ? text.substring(1, text.length() - 1) : text;
    }

    @Override
    public String toString() {
        return "Credentials of " + user;
    }
}
