// SPDX-License-Identifier: Apache-2.0
package io.trijet.http;

import java.net.URI;
import java.util.Locale;

/// The URL at which browsers reach a server through a reverse proxy or an Ingress. Pure.
///
/// It comes from the configuration and never from `X-Forwarded-Host` or `X-Forwarded-Proto`, which any caller can
/// send. Only scheme, host and port count.
public record PublicUrl(URI uri) {
    /// Returns the host name in lower case, without the port.
    String hostName() {
        return uri.getHost().toLowerCase(Locale.ROOT);
    }

    /// Returns the origin as browsers send it in `Origin`: in lower case, and without the scheme's default port.
    String origin() {
        return (isHttps() ? "https://" : "http://") + hostName() + (port() == defaultPort() ? "" : ":" + port());
    }

    /// Returns whether the request's `Host` header matches this URL. Some proxies omit the port, as nginx does with
    /// `$host`.
    boolean isHostOf(RequestSource source) {
        return source.host().equals(hostName()) || source.host().equals(hostName() + ":" + port());
    }

    private boolean isHttps() {
        return "https".equalsIgnoreCase(uri.getScheme());
    }

    private int port() {
        return uri.getPort() < 0 ? defaultPort() : uri.getPort();
    }

    private int defaultPort() {
        return isHttps() ? 443 : 80;
    }
}
