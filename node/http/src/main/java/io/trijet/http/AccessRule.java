// SPDX-License-Identifier: Apache-2.0
package io.trijet.http;

import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Access check of HTTP servers that control nodes: the host name and the page that a request came by,
/// and whether the caller has to prove who it is. Pure.
///
/// A browser that shows another site's page can send requests here, and another site's host name can be made
/// to resolve to this machine (DNS rebinding). So who is trusted because of where it calls from must use an address or
/// a known name, and must not be a page of another site.
///
/// Processes on this machine (`Callers`) have to prove nothing, unless they are proxies. Others need the token, or are
/// users of a cluster, which is for the cluster to say.
public final class AccessRule {
    private static final Pattern LITERAL = Pattern.compile("[0-9.]+|\\[[0-9A-Fa-f:.]+]");

    private final Set<String> ownHosts;
    private final boolean isReachable;
    private final Optional<AccessToken> token;

    /// `ownHosts` are the names of this server; `isReachable` tells whether other machines reach it.
    public AccessRule(Set<String> ownHosts, boolean isReachable, Optional<AccessToken> token) {
        this.ownHosts =
                ownHosts.stream().map(host -> host.toLowerCase(Locale.ROOT)).collect(Collectors.toUnmodifiableSet());
        this.isReachable = isReachable;
        this.token = token;
    }

    /// Reason why a request is refused, with an HTTP status and what to do.
    public record Refusal(int status, String title, String why, String hint) {}

    /// Empty if the request names this server, or an address.
    public Optional<Refusal> refuseHost(RequestSource source) {
        var name = source.hostName();
        boolean isKnown = name.equals("localhost")
                || ownHosts.contains(name)
                || LITERAL.matcher(name).matches();
        if (isKnown) return Optional.empty();
        return Optional.of(new Refusal(
                403,
                "Unknown host",
                "this server is not called '" + name + "'",
                "use its address, the name of its machine, or the one that its configuration gives it"));
    }

    /// Empty if no page of another site sent the request.
    public Optional<Refusal> refusePage(RequestSource source) {
        if (!source.isCrossSite()) return Optional.empty();
        return Optional.of(new Refusal(
                403, "Foreign origin", "the request comes from a page of another site", "ask this server directly"));
    }

    /// True if the caller is trusted because of where it is. `isLocal`: the peer is on this machine.
    public boolean trustsPlace(RequestSource source, boolean isLocal) {
        return !source.isProxied() && (!isReachable || isLocal);
    }

    /// True if the header `Authorization` has the token.
    public boolean hasToken(String authorization) {
        return token.isPresent() && token.get().isIn(authorization);
    }
}
