// SPDX-License-Identifier: Apache-2.0
package io.trijet.config;

import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import javax.crypto.SecretKey;
import javax.net.ssl.SSLContext;

/// The OpenID Connect provider for login, and this cluster's client registration there.
///
/// `scopes` include `openid`. `rolesClaim` is the token claim with a user's groups, which `roleMapping` maps to roles.
/// `tls` is set if the provider's certificate is not from a public CA. `key` seals what browsers store: nodes with the
/// same key accept each other's logins.
public record LoginSettings(
        URI issuer,
        String clientId,
        Optional<String> clientSecret,
        List<String> scopes,
        String rolesClaim,
        RoleMapping roleMapping,
        Optional<SSLContext> tls,
        SecretKey key) {
    public LoginSettings {
        scopes = List.copyOf(scopes);
    }

    /// Returns the URI if it uses HTTPS, or plain HTTP on loopback. Otherwise throws `IllegalArgumentException`,
    /// because requests would not be confidential.
    public static URI checked(URI uri) {
        boolean isSecret = "https".equals(uri.getScheme()) || ("http".equals(uri.getScheme()) && isLoopback(uri));
        if (uri.getHost() == null || !isSecret)
            throw new IllegalArgumentException("expected https://..., or http:// on this machine");
        return uri;
    }

    /// Returns whether the host is `localhost` or a literal loopback address. DNS is not trusted for this check.
    private static boolean isLoopback(URI uri) {
        var host = String.valueOf(uri.getHost());
        if (host.equals("localhost")) return true;
        try {
            return host.matches("[0-9.]+|\\[[0-9a-fA-F:]+]")
                    && InetAddress.getByName(host).isLoopbackAddress();
        } catch (IOException _) {
            return false;
        }
    }

    /// Returns a description that omits the secrets.
    @Override
    public String toString() {
        return "login at " + issuer + " as " + clientId;
    }
}
