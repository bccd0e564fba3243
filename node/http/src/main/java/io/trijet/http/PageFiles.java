// SPDX-License-Identifier: Apache-2.0
package io.trijet.http;

import io.helidon.http.HeaderNames;
import io.helidon.webserver.http.ServerResponse;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/// The static files of a web page. They are built by `lab/web/build` and committed, so using the page does not require
/// Node.js.
///
/// All files except the page itself are named by their content, so browsers may cache them; `cacheScope` says which
/// caches may. They are read for each request and never held in memory. The page loads nothing from other origins, and
/// its content security policy enforces that. `bundle` is the class path directory that contains the files.
public record PageFiles(String bundle, String cacheScope) {
    private static final String POLICY = "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self';"
            + " connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";
    private static final Pattern ASSET = Pattern.compile("[A-Za-z0-9_-]+\\.(js|css|svg)");
    private static final Map<String, String> TYPES =
            Map.of("js", "text/javascript; charset=utf-8", "css", "text/css; charset=utf-8", "svg", "image/svg+xml");

    /// Responds with the HTML page, which is never cached.
    public void page(ServerResponse response, String name) {
        send(response, "no-store", "text/html; charset=utf-8", file(name).orElseThrow());
    }

    /// Responds with a script, style sheet or image. Returns false without responding if there is no such file.
    public boolean asset(ServerResponse response, String name) {
        var matched = ASSET.matcher(name);
        var content = matched.matches() ? file("assets/" + name) : Optional.<byte[]>empty();
        if (content.isEmpty()) return false;
        var type = TYPES.getOrDefault(matched.group(1), "application/octet-stream");
        send(response, cacheScope + ", max-age=31536000, immutable", type, content.get());
        return true;
    }

    /// Responds with the given content, under the page's content security policy.
    public static void send(ServerResponse response, String caching, String type, byte[] content) {
        response.header(HeaderNames.CACHE_CONTROL, caching)
                .header(HeaderNames.CONTENT_TYPE, type)
                .header(HeaderNames.create("Content-Security-Policy"), POLICY)
                .header(HeaderNames.create("X-Content-Type-Options"), "nosniff")
                .header(HeaderNames.create("Referrer-Policy"), "no-referrer")
                .send(content);
    }

    private Optional<byte[]> file(String name) {
        try (var stream = PageFiles.class.getResourceAsStream(bundle + name)) {
            return stream == null ? Optional.empty() : Optional.of(stream.readAllBytes());
        } catch (IOException e) {
            throw new UncheckedIOException("a resource of the page cannot be read: " + name, e);
        }
    }
}
