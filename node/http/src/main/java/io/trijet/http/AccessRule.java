// SPDX-License-Identifier: Apache-2.0
package io.trijet.http;

import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// The access check of HTTP servers that control nodes. Checks a request's host name and origin, and decides whether
/// the caller must authenticate. Pure.
///
/// A browser that shows another site's page can send requests here, and another site's host name can be made to resolve
/// to this machine (DNS rebinding). So a caller that is trusted because of its source address must use an IP address or
/// a known host name, and must not be a page of another site.
///
/// Processes on this machine (`Callers`) need not authenticate, unless they are proxies. Other callers need the token,
/// or must be users of a cluster, which the cluster verifies.
public final class AccessRule {
    private static final Pattern LITERAL = Pattern.compile("[0-9.]+|\\[[0-9A-Fa-f:.]+]");

    private final Set<String> ownHosts;
    private final Optional<PublicUrl> publicUrl;
    private final boolean isReachable;
    private final Optional<AccessToken> token;

    /// Creates the rule for a server without a public URL.
    public AccessRule(Set<String> ownHosts, boolean isReachable, Optional<AccessToken> token) {
        this(ownHosts, Optional.empty(), isReachable, token);
    }

    /// Creates the rule. `ownHosts` are the server's host names; `isReachable` is true if other machines can reach
    /// it.
    public AccessRule(
            Set<String> ownHosts, Optional<PublicUrl> publicUrl, boolean isReachable, Optional<AccessToken> token) {
        this.publicUrl = publicUrl;
        this.ownHosts =
                ownHosts.stream().map(host -> host.toLowerCase(Locale.ROOT)).collect(Collectors.toUnmodifiableSet());
        this.isReachable = isReachable;
        this.token = token;
    }

    /// The reason a request is rejected, with an HTTP status and a hint on what to do.
    public record Rejection(int status, String title, String why, String hint) {}

    /// Returns a rejection unless the request's host is a known name of this server or an IP address.
    public Optional<Rejection> rejectHost(RequestSource source) {
        var name = source.hostName();
        boolean isKnown = name.equals("localhost")
                || ownHosts.contains(name)
                || isPublicName(name)
                || LITERAL.matcher(name).matches();
        if (isKnown) return Optional.empty();
        return Optional.of(new Rejection(
                403,
                "Unknown host",
                "'" + name + "' is not a known name of this server",
                "use its IP address, its machine's host name, or the name in"
                        + " its configuration; behind a proxy a node needs http-public-url"));
    }

    /// Returns a rejection if the request comes from another site's page.
    public Optional<Rejection> rejectPage(RequestSource source) {
        if (!isCrossSite(source)) return Optional.empty();
        return Optional.of(new Rejection(
                403,
                "Foreign origin",
                "the request comes from a page of another site",
                "send the request to this server directly"));
    }

    /// Returns whether the request comes from another site's page. If a public URL is configured, pages from that
    /// URL are accepted whatever the `Host` header says, because a proxy may rewrite it. A request to the public
    /// host must have exactly that origin, because an attacker could forge its plain HTTP variant.
    private boolean isCrossSite(RequestSource source) {
        if (publicUrl.isEmpty()) return source.isCrossSite();
        var url = publicUrl.get();
        boolean isPublic = url.isHostOf(source) || source.origin().equals(url.origin());
        return isPublic ? source.isForeignTo(url.origin()) : source.isCrossSite();
    }

    /// Returns the public URL's origin if the request names that host or has a proxy header; otherwise empty.
    public Optional<String> publicOrigin(RequestSource source) {
        return publicUrl
                .filter(url -> source.isProxied() || url.isHostOf(source))
                .map(PublicUrl::origin);
    }

    /// Returns whether the caller needs no authentication because it connects directly from this machine. Requests
    /// through a proxy never qualify, and a request for the public host name is assumed to have come through one.
    public boolean trustsAddress(RequestSource source, boolean isLocal) {
        return !source.isProxied() && !isPublicName(source.hostName()) && (!isReachable || isLocal);
    }

    private boolean isPublicName(String name) {
        return publicUrl.filter(url -> url.hostName().equals(name)).isPresent();
    }

    /// Returns whether the given `Authorization` header contains the server's token.
    public boolean hasToken(String authorization) {
        return token.isPresent() && token.get().isIn(authorization);
    }
}
