// SPDX-License-Identifier: Apache-2.0
package io.trijet.http;

import io.helidon.http.HeaderName;
import io.helidon.http.HeaderNames;
import io.helidon.http.Method;
import io.helidon.webserver.http.ServerRequest;
import java.util.Locale;
import java.util.Set;

/// Determines from a request's headers whether another site's page sent it. Absent headers are empty; host names are in
/// lower case, which does not change their meaning (RFC 9110 4.2.3). Pure.
///
/// A browser sends the page's origin in `Origin`, or marks a cross-site request with `Sec-Fetch-Site`. For links,
/// images and redirects it sends neither (`isPageUnknown`) to a remote server without HTTPS.
///
/// `isProxied`: a header says that the request came through a proxy, so the peer's address is not the caller's.
public record RequestSource(
        String host, String origin, String fetchSite, boolean isNavigation, boolean isPageUnknown, boolean isProxied) {
    private static final Set<String> PROXY_HEADERS = Set.of("forwarded", "via", "x-real-ip");
    private static final String PROXY_PREFIX = "x-forwarded-";
    private static final Set<String> OWN_SITE = Set.of("", "none", "same-origin");
    private static final HeaderName ORIGIN = HeaderNames.create("Origin");
    private static final HeaderName SITE = HeaderNames.create("Sec-Fetch-Site");
    private static final HeaderName MODE = HeaderNames.create("Sec-Fetch-Mode");
    /// The prefix of every browser's `User-Agent`, which few other programs use.
    private static final String BROWSER = "Mozilla/";

    private static final HeaderName DESTINATION = HeaderNames.create("Sec-Fetch-Dest");

    public RequestSource {
        host = host.toLowerCase(Locale.ROOT);
        origin = origin.toLowerCase(Locale.ROOT);
    }

    /// Creates a source with `isProxied` and `isPageUnknown` set to false.
    public RequestSource(String host, String origin, String fetchSite, boolean isNavigation) {
        this(host, origin, fetchSite, isNavigation, false, false);
    }

    public static RequestSource of(ServerRequest request) {
        var method = request.prologue().method();
        boolean isReading = method.equals(Method.GET) || method.equals(Method.HEAD);
        // A frame in another site's page navigates too, but with another destination.
        boolean isNavigation = isReading
                && header(request, MODE).equals("navigate")
                && header(request, DESTINATION).equals("document");
        var origin = header(request, ORIGIN);
        var site = header(request, SITE);
        boolean isBrowser = header(request, HeaderNames.USER_AGENT).startsWith(BROWSER);
        boolean isPageUnknown = isBrowser && origin.isEmpty() && site.isEmpty();
        return new RequestSource(request.authority(), origin, site, isNavigation, isPageUnknown, isProxied(request));
    }

    private static boolean isProxied(ServerRequest request) {
        for (var header : request.headers()) {
            var name = header.headerName().lowerCase();
            if (PROXY_HEADERS.contains(name) || name.startsWith(PROXY_PREFIX)) return true;
        }
        return false;
    }

    private static String header(ServerRequest request, HeaderName name) {
        return request.headers().first(name).orElse("");
    }

    /// Returns the host without its port.
    public String hostName() {
        int colon = host.lastIndexOf(':');
        boolean hasPort = colon > host.lastIndexOf(']');
        return hasPort ? host.substring(0, colon) : host;
    }

    /// Returns whether a browser sent the request on behalf of another site, by comparing its origin (RFC 6454)
    /// with the `Host` header. Both `http` and `https` match, because a proxy may terminate TLS.
    public boolean isCrossSite() {
        return isForeignTo("http://" + host) && isForeignTo("https://" + host);
    }

    /// Returns whether a browser sent the request on behalf of a page whose origin is not `ownOrigin`.
    boolean isForeignTo(String ownOrigin) {
        boolean isOwnOrigin = origin.isEmpty() || origin.equals(ownOrigin);
        return !isOwnOrigin || !OWN_SITE.contains(fetchSite);
    }
}
